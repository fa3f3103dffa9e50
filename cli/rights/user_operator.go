package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/surroundings"
)

// This file works out what Strimzi's User Operator means for the ACLs that Sluice writes.

// harm returns a function for aclsync.Options.Harm. It only looks for a User Operator if an ACL would
// break one. inv holds the objects in the files.
func (o *applyOptions) harm(ctx context.Context, s *brokerSession, inv *inventory.Inventory) func(access.Binding) error {
	verdict := sync.OnceValue(func() error { return o.findUserOperator(ctx, s, inv) })
	return func(b access.Binding) error {
		if operator.CheckACL(b) == nil {
			return nil
		}
		return verdict()
	}
}

// findUserOperator returns operator.ErrUnreadableACL if the cluster has a User Operator, or is a Strimzi
// cluster that may have one.
func (o *applyOptions) findUserOperator(ctx context.Context, s *brokerSession, inv *inventory.Inventory) error {
	const remedy = "if the cluster has none, pass its Kafka resource with --context-file"
	var unread error
	if o.brokers.live {
		var has bool
		if has, unread = o.brokers.chosen.HasUserOperator(ctx); has {
			return operator.ErrUnreadableACL
		} else if unread == nil && !inv.StandaloneOperator {
			return nil
		}
	}
	_, brokers := o.Clusters(inv)
	switch {
	case inv.StandaloneOperator || slices.ContainsFunc(brokers, (*inventory.BrokerConfig).HasUserOperator):
		return operator.ErrUnreadableACL
	case slices.ContainsFunc(brokers, func(one *inventory.BrokerConfig) bool { return one.Is(surroundings.StrimziKafka) }):
		return nil
	case unread != nil:
		return fmt.Errorf("%w; %w; %s", operator.ErrUnreadableACL, unread, remedy)
	}
	listener, unread := s.Property(ctx, broker.InterBrokerListenerProperty)
	if operator.RevealedBy(listener) || unread != nil && operator.ParentAt(o.brokers.bootstrap.String()).MayManageACLs {
		return fmt.Errorf("%w; %s", operator.ErrUnreadableACL, remedy)
	}
	if unread != nil {
		o.Warn(errors.Join(fmt.Errorf("assuming that Strimzi does not run this cluster (%w); if it does, pass its Kafka resource with --context-file", unread), operator.ErrUnreadableACL))
	}
	return nil
}
