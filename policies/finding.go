package policies

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/open-policy-agent/opa/v1/ast"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/verdict"
)

// finding converts a rule's result to a Finding, adding the rule's severity and the fact's
// location.
func (q *query) finding(rule *Rule, s facts.Instance, raw *ast.Term) (Finding, error) {
	object, ok := raw.Value.(ast.Object)
	if !ok {
		return Finding{}, fmt.Errorf("a finding must be an object, got %v", raw)
	}
	finding := Finding{Rule: rule.ID}
	var fact string
	var path, fix *ast.Term
	object.Foreach(func(key, value *ast.Term) {
		text, _ := value.Value.(ast.String)
		switch key.Value {
		case ast.String("fact"):
			fact = string(text)
		case ast.String("message"):
			finding.Message = string(text)
		case ast.String("advice"):
			finding.Advice = string(text)
		case ast.String("severity"):
			finding.Severity = verdict.Severity(text)
		case ast.String("fix"):
			fix = value
		case ast.String("path"):
			path = value
		}
	})
	at, err := q.placeOf(s, fact, path)
	if err != nil {
		return Finding{}, fmt.Errorf("%v %w", raw, err)
	}
	finding.Severity, finding.Recent = cmp.Or(finding.Severity, rule.Severity), rule.Recent()
	finding.Unwaivable, finding.Since = rule.Unwaivable, rule.Since
	own := s.Within()
	in := at.Object(own)
	finding.Object, finding.In = in.Name, in.Object
	finding.Container = containerOf(s, at.Node)
	finding.Place, finding.Path, finding.Named = at.Place(), at.Path(own.Root), at.Named(own.Root)
	finding.origin = &origin{rule: rule, class: q.class, custom: q.custom, subject: s, at: at, container: finding.Container, message: finding.Message}
	if fix == nil {
		return finding, nil
	}
	finding.Repair, err = q.repair(s, at, fix)
	return finding, err
}

// placeOf returns the location that a finding refers to: a fact, or a path in the object such as
// ["spec", "containers", 0, "image"].
func (q *query) placeOf(s facts.Instance, fact string, path *ast.Term) (facts.Place, error) {
	if path == nil {
		row, ok := q.class.Row(fact)
		if !ok {
			return facts.Place{}, errors.New("refers to an unknown fact")
		}
		return row.At(s), nil
	}
	steps, ok := path.Value.(*ast.Array)
	if !ok {
		return facts.Place{}, errors.New("has a path that is not an array")
	}
	node := s.Within().Root
	for i := range steps.Len() {
		next := node.Get(textOf(steps.Elem(i)))
		if index, ok := steps.Elem(i).Value.(ast.Number); ok {
			if index, ok := index.Int(); ok && 0 <= index && index < len(node.Items()) {
				next = node.Items()[index]
			}
		}
		if next == nil {
			return missingBelow(node, steps, i), nil
		}
		node = next
	}
	return facts.At(node), nil
}

// missingBelow returns the place of the remaining steps, which do not exist under node.
func missingBelow(node *document.Node, steps *ast.Array, from int) facts.Place {
	at := facts.At(node)
	for i := from; i < steps.Len(); i++ {
		key := textOf(steps.Elem(i))
		if key == "" || node.Kind != document.Mapping {
			return facts.At(node)
		}
		at.Missing = append(at.Missing, key)
	}
	return at
}
