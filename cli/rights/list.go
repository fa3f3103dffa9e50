package rights

import (
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
)

// checkList rejects what would narrow the question of can-i --list.
func (q *canIOptions) checkList(arguments []string) error {
	if len(arguments) > 0 || q.partition != "" || q.host != "" {
		return errors.New("--list takes no verb, resource, --partition or --host")
	}
	return q.checkFlags("")
}

// listPermissions prints all that one principal may do, for can-i --list.
func (q *canIOptions) listPermissions(all *inventory.Set, principal string) error {
	if q.rejected != nil {
		return q.rejected
	}
	if !all.ShowsAll(principal) {
		return fmt.Errorf("the permissions of %s are unknown: %w", principal, all.Hidden)
	}
	q.printWarnings(all)
	if all.HasPartitionGrants() {
		q.warnOfSupport(all.Partitions)
	}
	// With the ACLs of User:* as its own, the principal's list is complete by itself.
	acls := slices.Clone(all.Bindings)
	for i := range acls {
		if acls[i].Principal == access.Everybody {
			acls[i].Principal = principal
		}
	}
	changes := access.Compare(access.New(nil, access.Config{}), all.Partitions.Index(acls, all.Config))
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
	return q.writeChanges(own, q.output == "json", true)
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
