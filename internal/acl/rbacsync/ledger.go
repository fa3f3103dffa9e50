package rbacsync

import (
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
)

// ledger relates the controller's ACLs to their bindings, also after those are deleted.
type ledger struct {
	// owned holds the ACLs that Kafka had with the controller's receipt when it was last read or written.
	// It is nil before that.
	owned map[access.Binding]bool
	// origins holds the objects that declare an ACL, or that last did.
	origins map[access.Binding][]*kafkaroles.Object
}

// declare records the current origins, and keeps those of the ACLs that are yet to be removed.
func (l *ledger) declare(s *state) {
	origins := make(map[access.Binding][]*kafkaroles.Object, len(s.declared))
	for _, outcome := range s.Outcomes {
		for _, b := range outcome.ACLs {
			if own := origins[b]; len(own) == 0 || own[len(own)-1] != outcome.Object {
				origins[b] = append(own, outcome.Object)
			}
		}
	}
	for b, last := range l.origins {
		if origins[b] == nil && (l.owned[b] || s.exists[b]) {
			origins[b] = last
		}
	}
	l.origins = origins
}

// observe records the ACLs that Kafka has, and returns how the owner's differ from the last call's. Unlike
// a plan, that includes a write whose response was lost.
func (l *ledger) observe(exists map[access.Binding]bool, owner string) (granted, revoked []access.Binding) {
	owned := map[access.Binding]bool{}
	for b := range exists {
		if !b.IsReceipt() && exists[b.Receipt(owner)] {
			if owned[b] = true; l.owned != nil && !l.owned[b] {
				granted = append(granted, b)
			}
		}
	}
	for b := range l.owned {
		if !owned[b] {
			revoked = append(revoked, b)
		}
	}
	l.owned = owned
	slices.SortFunc(granted, access.Binding.Compare)
	slices.SortFunc(revoked, access.Binding.Compare)
	return granted, revoked
}
