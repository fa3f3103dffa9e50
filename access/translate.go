package access

import (
	"maps"
	"slices"
)

// Translate returns the ACLs to add so that each new principal has the permissions of its old one.
// changes lists the remaining differences, which arise if a new principal already has ACLs or an
// old one is a super user.
func (x *Index) Translate(names map[string]string) (added []Binding, changes []Change) {
	for _, b := range x.bindings {
		if name := names[b.Principal]; name != "" {
			if b.Principal = name; !slices.Contains(x.at[b.Pattern], b) {
				added = append(added, b)
			}
		}
	}
	slices.SortFunc(added, Binding.Compare)
	c := newComparison(x, New(slices.Concat(x.bindings, added), x.config))
	for _, old := range slices.Sorted(maps.Keys(names)) {
		for _, change := range c.between(old, names[old]) {
			change.Principals = []string{names[old]}
			changes = append(changes, change)
		}
	}
	return added, changes
}
