package policies

import (
	"encoding/json"
	"fmt"

	"github.com/open-policy-agent/opa/v1/ast"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
)

// termOf converts a fact's value to a Rego term. It panics on an unsupported type.
func termOf(value any) *ast.Term {
	switch value := value.(type) {
	case bool:
		return ast.InternedTerm(value)
	case int:
		return ast.InternedTerm(value)
	case string:
		return ast.StringTerm(value)
	default:
		panic(fmt.Sprintf("unsupported fact type %T", value))
	}
}

// factValues lazily computes and caches the facts of one subject.
type factValues struct {
	query   *query
	subject facts.Instance
	values  []any
	// whole is the containing object, built when a rule first reads it.
	whole *ast.Term
}

// acquire returns a factValues for s. They are pooled, because each has a slot for every fact and
// most slots stay unused.
func (q *query) acquire(s facts.Instance) *factValues {
	values, ok := q.pool.Get().(*factValues)
	if !ok {
		values = &factValues{query: q, values: make([]any, len(q.facts))}
	}
	values.subject = s
	return values
}

// release returns values to the pool.
func (q *query) release(values *factValues) {
	clear(values.values)
	values.subject, values.whole = nil, nil
	q.pool.Put(values)
}

func (v *factValues) value(i int) any {
	if v.values[i] == nil {
		v.values[i] = v.query.facts[i].Value(v.subject)
	}
	return v.values[i]
}

// input builds the Rego input for a rule.
func (v *factValues) input(rule *boundRule) *ast.Term {
	terms := make([][2]*ast.Term, 0, len(rule.facts)+1)
	for _, at := range rule.facts {
		terms = append(terms, [2]*ast.Term{ast.StringTerm(v.query.facts[at].Name), termOf(v.value(at))})
	}
	if rule.object {
		if v.whole == nil {
			v.whole = treeOf(v.subject.Within().Root)
		}
		terms = append(terms, [2]*ast.Term{ast.StringTerm(wholeObject), v.whole})
	}
	return ast.ObjectTerm(terms...)
}

// treeOf converts a document tree to a Rego term.
func treeOf(n *document.Node) *ast.Term {
	switch n.Kind {
	case document.Mapping:
		entries := make([][2]*ast.Term, len(n.Children))
		for i, child := range n.Children {
			entries[i] = [2]*ast.Term{ast.StringTerm(child.Key), treeOf(child)}
		}
		return ast.ObjectTerm(entries...)
	case document.Sequence:
		items := make([]*ast.Term, len(n.Children))
		for i, child := range n.Children {
			items[i] = treeOf(child)
		}
		return ast.ArrayTerm(items...)
	case document.String:
		return ast.StringTerm(n.Value)
	case document.Number:
		return ast.NumberTerm(json.Number(n.Value))
	case document.Bool:
		return ast.InternedTerm(n.Value == "true")
	case document.Null:
	}
	return ast.NullTerm()
}
