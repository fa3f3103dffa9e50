package findings

import (
	"cmp"
	"strings"
)

// VersionPattern matches a minor version of Sluice, such as the 0.2 since which a rule exists.
const VersionPattern = `^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)$`

// FirstVersion stands for the first release, 976e3f8, in actions.denyUpTo. UnsetVersion is what that
// setting means when it is missing: the last release that did not have it, 5e3bb6e.
const (
	FirstVersion = "0.0"
	UnsetVersion = "0.1"
)

// CompareVersions orders two versions that match VersionPattern. The empty string, which stands for
// the first release, comes before all of them.
func CompareVersions(a, b string) int {
	majorA, minorA, _ := strings.Cut(a, ".")
	majorB, minorB, _ := strings.Cut(b, ".")
	return cmp.Or(compareNumbers(majorA, majorB), compareNumbers(minorA, minorB))
}

func compareNumbers(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
