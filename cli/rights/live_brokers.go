package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/ops/live"
	"github.com/sluice-dev/sluice/webhook"
)

// findBrokers chooses the Kafka cluster of --live, once. It comes before reading Roles, whose
// meaning depends on the brokers' namespace and principal names.
func (r *aclOptions) findBrokers(ctx context.Context) error {
	if !r.brokers.live || r.brokers.chosen != nil {
		return nil
	}
	config, err := r.connection.Cluster.Config()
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
	chosen, err := live.Choose(ctx, config, settings, live.Choice{Name: r.Cluster, Namespace: r.Namespace, Preferred: r.brokers.preferred})
	if err != nil {
		return err
	}
	r.brokers.roleNamespaces = settings.Roles.Namespaces
	r.brokers.chosen, r.BrokersNamespace, r.BrokersNaming = chosen, chosen.Namespace, chosen.Naming()
	r.BrokersIdentity = chosen.Identity()
	return nil
}

// connectLive connects a session to the Kafka cluster that runs in the Kubernetes cluster.
func (r *aclOptions) connectLive(ctx context.Context, s *brokerSession, security kafka.Options) error {
	if err := r.findBrokers(ctx); err != nil {
		return err
	}
	chosen := r.brokers.chosen
	connection, err := chosen.Connect(ctx, security, r.brokers.listener)
	if err != nil {
		return err
	}
	if connection.Notice != r.brokers.notice { // --wait connects repeatedly
		r.brokers.notice = connection.Notice
		r.Warn(errors.New(connection.Notice))
	}
	s.Client, s.name, s.actsAs = connection.Client, "Kafka cluster "+chosen.String(), connection.Principal
	s.live = connection
	authorization := chosen.Authorization()
	s.config.SuperUsers = append(s.config.SuperUsers, authorization.SuperUsers...)
	s.config.AllowIfNone = s.config.AllowIfNone || authorization.AllowIfNone
	unseen := slices.Concat(authorization.Unseen, chosen.Outdated(ctx, connection.Client))
	s.superUsersKnown = s.superUsersKnown || !slices.Contains(unseen, kafka.SuperUsersProperty)
	s.allowIfNoneKnown = s.config.AllowIfNone || !slices.Contains(unseen, kafka.AllowIfNoneProperty)
	s.proxied, s.undecided = authorization.Proxied, authorization.Undecided
	return nil
}
