package catalogue

import (
	"strconv"
	"strings"
	"testing"
)

// A container may have thousands of variables with arbitrary names.
func TestSpellingCacheIsBounded(t *testing.T) {
	rule := &Rule{Prefix: "KAFKA_", Replace: []Pair{{From: "_", To: "."}}}
	if err := rule.prepare(); err != nil {
		t.Fatal(err)
	}
	rule.Variable("x." + strings.Repeat("y", 1<<20))
	for i := range 10 * maxSpellings {
		if name, ok := rule.Variable("x." + strconv.Itoa(i)); !ok || name != "KAFKA_X_"+strconv.Itoa(i) {
			t.Fatalf("%q, %v", name, ok)
		}
		if known := len(*rule.spellings.Load()); known > maxSpellings {
			t.Fatalf("%d are remembered", known)
		}
	}
}
