package aclquery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// AllPermissions returns what every principal may do, as changes from nothing.
func (q *Question) AllPermissions(all *inventory.Set) []access.Change {
	q.warnOfList(all)
	return append(access.Compare(access.New(nil, access.Config{}), all.Index()), restapi.Compare(nil, all.REST)...)
}

func (q *Question) warnOfList(all *inventory.Set) {
	q.PrintWarnings(all)
	if all.Hidden != nil && q.As+q.Principal == "" {
		q.Notify(fmt.Errorf("further permissions are unknown: %w", all.Hidden))
	}
	if all.HasPartitionGrants() {
		q.WarnOfSupport(all.Partitions)
	}
	q.warnOfAssumptions(all)
}

// Permissions is like AllPermissions for the client.
func (q *Question) Permissions(all *inventory.Set) ([]access.Change, error) {
	principal, err := q.resolvePrincipal(all)
	if err := cmp.Or(err, q.rejected); err != nil {
		return nil, err
	}
	if !all.ShowsAll(principal) {
		return nil, fmt.Errorf("the permissions of %s are unknown: %w", principal, all.Hidden)
	}
	q.warnOfList(all)
	// With the ACLs of User:* as its own, the principal's list is complete by itself.
	asOwn := func(acls []access.Binding) []access.Binding {
		acls = slices.Clone(acls)
		for i := range acls {
			if acls[i].Principal == access.Everybody {
				acls[i].Principal = principal
			}
		}
		return acls
	}
	changes := access.Compare(access.New(nil, access.Config{}), all.IndexOf(asOwn(all.Bindings)))
	own := changesOf(changes, principal, principal)
	switch {
	case len(own) == 0: // it has what all others have
		own = changesOf(changes, access.Everybody, principal)
	case slices.ContainsFunc(own, func(change access.Change) bool { return change.Inherits }):
		own = append(own, changesOf(changes, access.Everybody, access.Everybody)...)
	}
	if len(own) == 0 {
		own = []access.Change{{Principals: []string{principal}}}
	}
	for _, change := range changesOf(restapi.Compare(nil, asOwn(all.REST)), principal, principal) {
		if len(own) == 1 && own[0].From.Only == nil && own[0].From.But == nil {
			own[0].Rights = append(own[0].Rights, change.Rights...)
		} else {
			own = append(own, change)
		}
	}
	return own, nil
}

// changesOf returns the changes that apply to a principal, under one name.
func changesOf(changes []access.Change, principal, name string) (own []access.Change) {
	for _, change := range changes {
		if slices.Contains(change.Principals, principal) {
			change.Principals = []string{name}
			own = append(own, change)
		}
	}
	return own
}
