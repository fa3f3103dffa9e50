package rbacsync

import (
	"maps"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclsync"
)

// maxRemovals bounds one round, because removing is slow and other changes would wait behind it.
const maxRemovals = 250

// removals holds the controller's ACLs that are no longer declared. They stay for a while, because
// replacing a Role deletes it first, and a transactional client treats a single denial as fatal.
type removals map[access.Binding]removal

type removal struct {
	due time.Time
	// together is the number of ACLs that its namespace revoked at the same time. Small revocations go first,
	// so that deleting one binding does not wait for thousands of ACLs.
	together int
}

// forget cancels the removal of the ACLs that are declared again.
func (r removals) forget(s *state) {
	maps.DeleteFunc(r, func(b access.Binding, _ removal) bool { return s.declares(b) })
}

// schedule sets the time for the owner's ACLs that have ceased to be declared. It never moves one.
func (r removals) schedule(s *state, l *ledger, due time.Time) {
	maps.DeleteFunc(r, func(b access.Binding, _ removal) bool { return !s.exists[b] })
	revoked := map[string][]access.Binding{}
	for b := range l.owned {
		if _, scheduled := r[b]; !scheduled && !s.declares(b) {
			namespaces := strings.Join(namespacesOf(l.origins[b]), " ")
			revoked[namespaces] = append(revoked[namespaces], b)
		}
	}
	for _, acls := range revoked {
		for _, b := range acls {
			r[b] = removal{due, len(acls)}
		}
	}
}

// dueAt returns a function for aclsync.Options.Due.
func (r removals) dueAt(now time.Time) func(access.Binding) (int, bool) {
	return func(b access.Binding) (int, bool) { return r[b].together, !r[b].due.After(now) }
}

// next returns the earliest of a time and those of the waiting removals.
func (r removals) next(waiting []aclsync.Change, latest time.Time) time.Time {
	for _, change := range waiting {
		if due := r[change.ACL].due; due.Before(latest) {
			latest = due
		}
	}
	return latest
}
