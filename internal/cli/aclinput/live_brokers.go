package aclinput

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/meshid/features"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/ops/live"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/internal/webhook"
	"github.com/sluice-dev/sluice/surroundings"
)

// FindBrokers chooses the Kafka cluster of --live, once. It comes before reading Roles, whose
// meaning depends on the brokers' namespace and principal names.
func (r *Reader) FindBrokers(ctx context.Context) error {
	if !r.Brokers.Live || r.Brokers.Chosen != nil {
		return nil
	}
	config, err := r.Connection.Cluster.Config()
	if err != nil {
		return fmt.Errorf("--live: %w", err)
	}
	settings, err := r.Settings()
	if err != nil {
		return err
	}
	if r.SettingsFile == "" {
		// They only add custom images to the catalogue, so it does not matter if they cannot be read.
		if installed, ok, err := audit.ServersSettings(ctx, config, webhook.MutatingName); ok && err == nil {
			settings = installed
		}
	}
	chosen, err := live.Choose(ctx, config, settings, live.Choice{Name: r.Cluster, Namespace: r.Namespace, Preferred: r.Brokers.preferred})
	if err != nil {
		return err
	}
	r.roleNamespaces = settings.Roles.Namespaces
	r.Brokers.Chosen, r.BrokersNamespace, r.BrokersNaming = chosen, chosen.Namespace, chosen.Naming()
	r.BrokersIdentity = chosen.Identity()
	r.Workers = func(ctx context.Context) (*inventory.Set, error) {
		inv, err := r.loadCluster(ctx, system.Wanted{})
		inv.Keep(chosen.Cluster)
		return &inventory.Set{Inventory: inv}, err
	}
	return nil
}

// connectLive connects a session to the Kafka cluster that runs in the Kubernetes cluster.
func (r *Reader) connectLive(ctx context.Context, s *Session, security kafka.Options) error {
	if err := r.FindBrokers(ctx); err != nil {
		return err
	}
	chosen := r.Brokers.Chosen
	connection, err := chosen.Connect(ctx, security, r.Brokers.Listener)
	if err != nil {
		return err
	}
	if connection.Notice != r.notice { // --wait connects repeatedly
		r.notice = connection.Notice
		r.Warn(errors.New(connection.Notice))
	}
	s.Client, s.Name, s.actsAs = connection.Client, "Kafka cluster "+chosen.String(), connection.Principal
	s.live = connection
	authorization := chosen.Authorization()
	s.Config.SuperUsers = append(s.Config.SuperUsers, authorization.SuperUsers...)
	s.Config.AllowIfNone = s.Config.AllowIfNone || authorization.AllowIfNone
	unseen := slices.Concat(authorization.Unseen, chosen.Outdated(ctx, connection.Client))
	s.superUsersKnown = s.superUsersKnown || !slices.Contains(unseen, kafka.SuperUsersProperty)
	s.allowIfNoneKnown = s.Config.AllowIfNone || !slices.Contains(unseen, kafka.AllowIfNoneProperty)
	s.proxied, s.Undecided = authorization.Proxied, authorization.Undecided
	return nil
}

// BrokerSupport corrects the support that manifests or pods show with a broker's own answer. A broker
// reveals whether it sets the property, but not the value.
func (r *Reader) BrokerSupport(ctx context.Context, s *Session, shown inventory.PartitionSupport) inventory.PartitionSupport {
	if r.PartitionACLs.Known() {
		return r.PartitionACLs
	}
	if r.Brokers.Live {
		shown = r.Brokers.Chosen.PartitionACLs()
	}
	switch set, err := s.Set(ctx, identity.PartitionACLsProperty); {
	case err != nil && !shown.Known():
		return inventory.PartitionSupport{Why: err.Error()}
	case err != nil:
		return shown
	case len(set) == 0:
		return inventory.PartitionSupport{Off: true, Why: s.Name + " does not set " + identity.PartitionACLsProperty}
	case shown.On, shown.Off && r.Brokers.Live && setsPartitionACLs(r.Brokers.Chosen):
		return shown
	default:
		return inventory.PartitionSupport{Why: s.Name + " sets " + identity.PartitionACLsProperty + " but hides the value"}
	}
}

// setsPartitionACLs reports whether a pod's config explains why a running broker has the property.
func setsPartitionACLs(cluster *live.Cluster) bool {
	return slices.ContainsFunc(cluster.Pods, func(broker *live.Broker) bool { return features.OfProcess(broker.Process).PartitionACLs.Set })
}

// Harm returns a function for aclsync.Options.Harm. It only looks for a User Operator if an ACL would
// break one. inv holds the objects in the files.
func (r *Reader) Harm(ctx context.Context, s *Session, inv *inventory.Inventory) func(access.Binding) error {
	verdict := sync.OnceValue(func() error { return r.findUserOperator(ctx, s, inv) })
	return func(b access.Binding) error {
		if operator.CheckACL(b) == nil {
			return nil
		}
		return verdict()
	}
}

// findUserOperator returns operator.ErrUnreadableACL if the cluster has a User Operator, or is a Strimzi
// cluster that may have one.
func (r *Reader) findUserOperator(ctx context.Context, s *Session, inv *inventory.Inventory) error {
	const remedy = "if the cluster has none, pass its Kafka resource with --context-file"
	var unread error
	if r.Brokers.Live {
		var has bool
		if has, unread = r.Brokers.Chosen.HasUserOperator(ctx); has {
			return operator.ErrUnreadableACL
		} else if unread == nil && !inv.StandaloneOperator {
			return nil
		}
	}
	_, brokers := r.Clusters(inv)
	switch {
	case inv.StandaloneOperator || slices.ContainsFunc(brokers, (*inventory.BrokerConfig).HasUserOperator):
		return operator.ErrUnreadableACL
	case slices.ContainsFunc(brokers, func(one *inventory.BrokerConfig) bool { return one.Is(surroundings.StrimziKafka) }):
		return nil
	case unread != nil:
		return fmt.Errorf("%w; %w; %s", operator.ErrUnreadableACL, unread, remedy)
	}
	listener, unread := s.Property(ctx, broker.InterBrokerListenerProperty)
	if operator.RevealedBy(listener) || unread != nil && operator.ParentAt(strings.Join(r.Brokers.Bootstrap, ",")).MayManageACLs {
		return fmt.Errorf("%w; %s", operator.ErrUnreadableACL, remedy)
	}
	if unread != nil {
		r.Warn(errors.Join(fmt.Errorf("assuming that Strimzi does not run this cluster (%w); if it does, pass its Kafka resource with --context-file", unread), operator.ErrUnreadableACL))
	}
	return nil
}
