package inventory

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/strs"
)

// This file works out what Strimzi's User Operator means for the ACLs that Roles declare.

// sparedByStrimzi returns the ACLs that no User Operator deletes, and makes the others uncertain.
func (sel *Selection) sparedByStrimzi(all *Set, declared []access.Binding) []access.Binding {
	roles := Source{ACLSource: &objects.ACLSource{ACLs: declared}}
	_, brokers := sel.Clusters(all.Inventory)
	if slices.ContainsFunc(brokers, (*BrokerConfig).HasUserOperator) && !sel.ChangesACLs { // acl apply withholds them itself
		roles.ACLs = sel.readableByStrimzi(all, roles.ACLs)
	}
	for _, kafka := range brokers {
		roles.yieldTo(kafka)
		if kafka.UserOperator == nil {
			continue
		}
		roles.ACLs = slices.DeleteFunc(roles.ACLs, func(b access.Binding) bool {
			i := slices.IndexFunc(all.Objects, func(user *objects.ACLSource) bool { return user.Principal == b.Principal })
			if i >= 0 {
				why := fmt.Errorf("a Role grants to %s, whose ACLs the User Operator replaces with those of %s", b.Principal, all.Objects[i].Object)
				all.Uncertain = append(all.Uncertain, aclsource.Uncertain{ACLs: []access.Binding{b}, Why: why})
			}
			return i >= 0
		})
	}
	all.Uncertain = append(all.Uncertain, roles.Conditions.Uncertain...)
	return roles.ACLs
}

// HasUserOperator reports whether Strimzi's User Operator manages the ACLs of the brokers.
func (s *BrokerConfig) HasUserOperator() bool {
	return s.UserOperator != nil && operator.ManagesACLs(s.Root)
}

// readableByStrimzi drops the ACLs of Roles that are never written, because the User Operator cannot
// read them.
func (sel *Selection) readableByStrimzi(all *Set, declared []access.Binding) []access.Binding {
	var withheld []string
	declared = slices.DeleteFunc(declared, func(b access.Binding) bool {
		why := operator.CheckACL(b)
		switch {
		case why == nil:
			return false
		case b.Deny && b.Resource != access.DelegationToken && b.Resource != access.User: // the Allows that it restricts then wait
			all.Uncertain = append(all.Uncertain, aclsource.Uncertain{ACLs: []access.Binding{b}, Why: fmt.Errorf("the ACL %q is withheld: %w", b, why)})
		default:
			withheld = append(withheld, b.String())
		}
		return true
	})
	if withheld != nil {
		sel.Notify(fmt.Errorf("left out the ACLs that Sluice withholds (%s): %w", strs.Abbreviate(withheld), operator.ErrUnreadableACL))
	}
	return declared
}
