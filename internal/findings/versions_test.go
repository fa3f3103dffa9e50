package findings

import (
	"cmp"
	"testing"
)

func TestVersionsAreOrderedByNumber(t *testing.T) {
	ordered := []string{"", "0.0", "0.1", "0.2", "0.10", "1.0", "10.0"}
	for i, a := range ordered {
		for j, b := range ordered {
			if got := CompareVersions(a, b); got != cmp.Compare(i, j) {
				t.Errorf("CompareVersions(%q, %q) = %d", a, b, got)
			}
		}
	}
}
