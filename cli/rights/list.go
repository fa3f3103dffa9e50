package rights

import (
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/system/inventory"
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
		q.selected().WarnOfSupport(all.Partitions)
	}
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
