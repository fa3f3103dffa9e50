package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
)

// This file works out what Strimzi's User Operator means for the ACLs that Sluice writes.

// sparedByStrimzi returns the ACLs that no User Operator deletes, and makes the others uncertain.
func (r *aclOptions) sparedByStrimzi(all *aclSet, declared []access.Binding) []access.Binding {
	roles := aclObject{ACLSource: &objects.ACLSource{ACLs: declared}}
	_, brokers := r.clusters(all.inventory)
	if slices.ContainsFunc(brokers, (*brokerConfig).hasUserOperator) && !r.changesACLs { // acl apply withholds them itself
		roles.ACLs = r.readableByStrimzi(all, roles.ACLs)
	}
	for _, kafka := range brokers {
		roles.yieldTo(kafka)
		if kafka.UserOperator == nil {
			continue
		}
		roles.ACLs = slices.DeleteFunc(roles.ACLs, func(b access.Binding) bool {
			i := slices.IndexFunc(all.objects, func(user *objects.ACLSource) bool { return user.Principal == b.Principal })
			if i >= 0 {
				why := fmt.Errorf("a Role grants to %s, whose ACLs the User Operator replaces with those of %s", b.Principal, all.objects[i].Object)
				all.uncertain = append(all.uncertain, aclsource.Uncertain{ACLs: []access.Binding{b}, Why: why})
			}
			return i >= 0
		})
	}
	all.uncertain = append(all.uncertain, roles.Conditions.Uncertain...)
	return roles.ACLs
}

func (s *brokerConfig) hasUserOperator() bool {
	return s.UserOperator != nil && strimzi.ManagesACLs(s.root)
}

// readableByStrimzi drops the ACLs of Roles that are never written, because the User Operator cannot
// read them.
func (r *aclOptions) readableByStrimzi(all *aclSet, declared []access.Binding) []access.Binding {
	var withheld []string
	declared = slices.DeleteFunc(declared, func(b access.Binding) bool {
		why := strimzi.CheckACL(b)
		switch {
		case why == nil:
			return false
		case b.Deny && b.Resource != access.DelegationToken && b.Resource != access.User: // the Allows that it restricts then wait
			all.uncertain = append(all.uncertain, aclsource.Uncertain{ACLs: []access.Binding{b}, Why: fmt.Errorf("the ACL %q is withheld: %w", b, why)})
		default:
			withheld = append(withheld, b.String())
		}
		return true
	})
	if withheld != nil {
		r.Warn(fmt.Errorf("left out the ACLs that Sluice withholds (%s): %w", abbreviate(withheld), strimzi.ErrUnreadableACL))
	}
	return declared
}

// harm returns a function for aclsync.Options.Harm. It only looks for a User Operator if an ACL would
// break one. inv holds the objects in the files.
func (o *applyOptions) harm(ctx context.Context, s *brokerSession, inv *inventory) func(access.Binding) error {
	verdict := sync.OnceValue(func() error { return o.findUserOperator(ctx, s, inv) })
	return func(b access.Binding) error {
		if strimzi.CheckACL(b) == nil {
			return nil
		}
		return verdict()
	}
}

// findUserOperator returns strimzi.ErrUnreadableACL if the cluster has a User Operator, or is a Strimzi
// cluster that may have one.
func (o *applyOptions) findUserOperator(ctx context.Context, s *brokerSession, inv *inventory) error {
	const remedy = "if the cluster has none, pass its Kafka resource with --context-file"
	var unread error
	if o.brokers.live {
		var has bool
		if has, unread = o.brokers.chosen.HasUserOperator(ctx); has {
			return strimzi.ErrUnreadableACL
		} else if unread == nil && !inv.standaloneOperator {
			return nil
		}
	}
	_, brokers := o.clusters(inv)
	switch {
	case inv.standaloneOperator || slices.ContainsFunc(brokers, (*brokerConfig).hasUserOperator):
		return strimzi.ErrUnreadableACL
	case slices.ContainsFunc(brokers, func(one *brokerConfig) bool { return one.is(surroundings.StrimziKafka) }):
		return nil
	case unread != nil:
		return fmt.Errorf("%w; %w; %s", strimzi.ErrUnreadableACL, unread, remedy)
	}
	listener, unread := s.Property(ctx, "inter.broker.listener.name")
	if listener == strimzi.ReplicationListener || unread != nil && strimzi.ClusterAt(o.brokers.bootstrap.String()) != "" {
		return fmt.Errorf("%w; %s", strimzi.ErrUnreadableACL, remedy)
	}
	if unread != nil {
		o.Warn(errors.Join(fmt.Errorf("assuming that Strimzi does not run this cluster (%w); if it does, pass its Kafka resource with --context-file", unread), strimzi.ErrUnreadableACL))
	}
	return nil
}
