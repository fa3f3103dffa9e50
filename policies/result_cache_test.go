package policies

import (
	"testing"

	"github.com/open-policy-agent/opa/v1/ast"
)

// A rule is evaluated once per distinct set of facts.
func TestResultCache(t *testing.T) {
	one := &resultCache{}
	a := &factValues{values: []any{"kafka", true, 1}}
	b := &factValues{values: []any{"kafka", true, 1}}
	c := &factValues{values: []any{"kafk", "at", 1}}
	rule := &boundRule{facts: []int{0, 1, 2}}
	one.put(a.cacheKey(rule), []*ast.Term{ast.StringTerm("found")})
	if found, known := one.get(b.cacheKey(rule)); !known || len(found) != 1 {
		t.Errorf("cached result for equal facts is %v", found)
	}
	if _, known := one.get(c.cacheKey(rule)); known {
		t.Error("got a cached result for different facts")
	}
	for i := range 2 * maxCachedResults {
		one.put([]byte{byte(i), byte(i >> 8)}, nil)
	}
	if len(one.entries) > maxCachedResults {
		t.Errorf("the cache has %d entries", len(one.entries))
	}
}
