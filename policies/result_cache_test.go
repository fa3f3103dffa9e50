package policies

import (
	"testing"

	"github.com/open-policy-agent/opa/v1/ast"
)

// A rule is asked once about the same facts, and again about others.
func TestEqualFactsAreAskedForOnce(t *testing.T) {
	one := &answers{}
	a := &observed{values: []any{"kafka", true, 1}}
	b := &observed{values: []any{"kafka", true, 1}}
	c := &observed{values: []any{"kafk", "at", 1}}
	rule := &applied{facts: []int{0, 1, 2}}
	one.keep(a.sum(rule), []*ast.Term{ast.StringTerm("found")})
	if found, known := one.of(b.sum(rule)); !known || len(found) != 1 {
		t.Errorf("equal facts are answered by %v", found)
	}
	if _, known := one.of(c.sum(rule)); known {
		t.Error("other facts have the answer of these")
	}
	for i := range 2 * maxAnswers {
		one.keep([]byte{byte(i), byte(i >> 8)}, nil)
	}
	if len(one.by) > maxAnswers {
		t.Errorf("%d answers are kept", len(one.by))
	}
}
