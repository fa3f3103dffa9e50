package findings

import (
	"cmp"
	"strings"
)

// VersionPattern matches a minor version of Sluice, such as the 0.2 since which a rule exists.
const VersionPattern = `^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)$`

// MinorVersion and Version are the one source of Sluice's version: that of the CLI, the chart, the
// image and the rules. After a change, run make generate, which writes it to the chart.
const (
	MinorVersion = "0.4"
	Version      = MinorVersion + ".0"
)

// FirstVersion is the first release. UnsetVersion is what actions.denyUpTo means when it is missing:
// the last release that did not have it.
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
