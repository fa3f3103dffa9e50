package policies

import (
	"encoding/json"
	"fmt"

	"github.com/open-policy-agent/opa/v1/ast"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
)

// termOf is the value of a fact as rules see it.
func termOf(value any) *ast.Term {
	switch value := value.(type) {
	case bool:
		return ast.InternedTerm(value)
	case int:
		return ast.InternedTerm(value)
	case string:
		return ast.StringTerm(value)
	default:
		panic(fmt.Sprintf("a fact is a %T", value))
	}
}

// observed are the facts of one subject, each taken once, when it is first asked for.
type observed struct {
	query   *query
	subject facts.Instance
	values  []any
	// whole is the object that holds the subject, once a rule looks at it.
	whole *ast.Term
}

// begin looks at a subject, with the list of values of one that was looked at before: it has room for all facts, and
// most are never asked for.
func (q *query) begin(s facts.Instance) *observed {
	seen, ok := q.spare.Get().(*observed)
	if !ok {
		seen = &observed{query: q, values: make([]any, len(q.facts))}
	}
	seen.subject = s
	return seen
}

// end leaves the list to the next subject.
func (q *query) end(seen *observed) {
	clear(seen.values)
	seen.subject, seen.whole = nil, nil
	q.spare.Put(seen)
}

func (o *observed) value(i int) any {
	if o.values[i] == nil {
		o.values[i] = o.query.facts[i].Value(o.subject)
	}
	return o.values[i]
}

// object returns those of a rule as it sees them.
func (o *observed) object(rule *applied) *ast.Term {
	terms := make([][2]*ast.Term, 0, len(rule.facts)+1)
	for _, at := range rule.facts {
		terms = append(terms, [2]*ast.Term{ast.StringTerm(o.query.facts[at].Name), termOf(o.value(at))})
	}
	if rule.object {
		if o.whole == nil {
			o.whole = treeOf(o.subject.Within().Root)
		}
		terms = append(terms, [2]*ast.Term{ast.StringTerm(wholeObject), o.whole})
	}
	return ast.ObjectTerm(terms...)
}

// treeOf is a tree as rules see it.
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
