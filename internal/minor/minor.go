// Package minor orders Sluice's minor versions, such as 0.2.
package minor

import (
	"cmp"
	"strings"
)

// Pattern matches a minor version.
const Pattern = `^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)$`

// First stands for the first release, 976e3f8, in actions.denyUpTo. Unset is what that setting means
// when it is missing: the last release that did not have it, 5e3bb6e.
const (
	First = "0.0"
	Unset = "0.1"
)

// Compare orders two versions that match Pattern. The empty string, which stands for the first
// release, comes before all of them.
func Compare(a, b string) int {
	majorA, minorA, _ := strings.Cut(a, ".")
	majorB, minorB, _ := strings.Cut(b, ".")
	return cmp.Or(compareNumbers(majorA, majorB), compareNumbers(minorA, minorB))
}

func compareNumbers(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
