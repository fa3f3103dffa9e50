package baseline

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/verdict"
)

// includes reports whether, for one key, a grant in the baseline has all that an item has.
func includes(before, now about.Item, key string) bool {
	switch key {
	case "operation":
		if before[key] == access.All.String() {
			_, err := access.OperationNamed(now[key]) // delegating a name is not among them
			return err == nil
		}
	case "host":
		if before[key] == access.Anything {
			return true
		}
	case "resource_name", "pattern":
		return includesNames(before, now) || before[key] == now[key] && (key == "pattern" || before["pattern"] == "" || before["pattern"] == now["pattern"])
	case about.OnlyCluster, about.OnlyPod:
		if before[key] == "" {
			return true
		}
	}
	return before[key] == now[key]
}

// includesNames reports whether a wildcard or prefix matches every name that an item does.
func includesNames(before, now about.Item) bool {
	name := before["resource_name"]
	if before["pattern"] == "prefixed" {
		return now["pattern"] != "filter" && strings.HasPrefix(now["resource_name"], name) && (name == "" || now["resource_name"] != access.Anything)
	}
	return name == access.Anything && before["pattern"] != "filter"
}

// narrows reports whether an item grants a part of what an earlier one did.
func narrows(now, before about.Item) bool {
	for _, item := range []about.Item{before, now} {
		for key := range item {
			if !includes(before, now, key) {
				return false
			}
		}
	}
	return true
}

// withoutNarrowed removes the items that replace a wider one. An entry can stand for several, as
// when All becomes Read and Write, but only if no finding has it unchanged.
func (p *Pass) withoutNarrowed(f *verdict.Finding, items []about.Item) []about.Item {
	var gone []about.Item
	for _, entry := range p.items[scopeOf(f)] {
		if slices.ContainsFunc(p.unusedLevels(entry.key), func(before level) bool { return before.covers(levelOf(f)) }) {
			gone = append(gone, entry.item)
		}
	}
	return slices.DeleteFunc(items, func(item about.Item) bool {
		return slices.ContainsFunc(gone, func(before about.Item) bool { return narrows(item, before) })
	})
}
