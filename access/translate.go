package access

import (
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
)

// Translate returns the ACLs to add so that each new principal has the permissions of its old one.
// changes lists the remaining differences, which arise if a new principal already has ACLs or an
// old one is a super user. Receipts are not copied, because their owner did not create the copies.
func (x *Index) Translate(names map[string]string) (added []Binding, changes []Change) {
	for _, b := range x.bindings {
		if name := names[b.Principal]; name != "" && !b.IsReceipt() {
			if b.Principal = name; !slices.Contains(x.at[b.Pattern], b) {
				added = append(added, b)
			}
		}
	}
	slices.SortFunc(added, Binding.Compare)
	c := newComparison(x, x.with(slices.Concat(x.bindings, added)))
	for _, old := range slices.Sorted(maps.Keys(names)) {
		for _, change := range c.between(old, names[old]) {
			change.Principals = []string{names[old]}
			changes = append(changes, change)
		}
	}
	return added, changes
}

// CompareAs returns what a client gains and loses if it is principal was under one set of ACLs, and
// principal is under the other.
func CompareAs(before, after *Index, was, is string) []Change {
	return newComparison(before, after).between(was, is)
}

// BoundToHosts returns the ACLs whose effect on a principal is lost if brokers see it connect from
// one address, such as a proxy's, wherever it runs.
func (x *Index) BoundToHosts(principal, address string) (bound []Binding) {
	for _, b := range x.bindings {
		if aclhost.Matches(b.Host, address) || !b.appliesTo(Requester{principal, b.Host}) {
			continue
		}
		if slices.ContainsFunc(x.names(b.Pattern), func(name string) bool {
			differs := x.granted(Requester{principal, b.Host}, b.Resource, name) ^ x.granted(Requester{principal, address}, b.Resource, name)
			return differs&b.effectiveOperations() != 0
		}) {
			bound = append(bound, b)
		}
	}
	return bound
}
