package baseline

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
)

// maxNoted is the number of items that a note lists.
const maxNoted = 5

// Note returns a suffix for the message of a finding that is partly known, whose message may only
// name the known part. It is empty for any other finding.
func (m Match) Note() string {
	if len(m.Added) == 0 {
		return ""
	}
	names := strs.Of(m.Added, describe)
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > maxNoted {
		names = append(names[:maxNoted], fmt.Sprintf("and %d more", len(names)-maxNoted))
	}
	return " (not in the baseline: " + strings.Join(names, "; ") + ")"
}

func describe(item about.Item) string {
	if item[about.Cause] != "" {
		client := verdict.Object{Kind: item[about.ClientKind], Namespace: item[about.ClientNamespace], Name: item[about.Client]}
		return strings.TrimSpace(client.String()) + " to " + item["target"]
	}
	return strs.Join(slices.Sorted(maps.Keys(item)), ", ", func(key string) string { return key + "=" + item[key] })
}
