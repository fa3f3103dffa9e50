package aclinput

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/ops/live"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// BrokerFlags holds the flags that say how to reach a Kafka cluster.
type BrokerFlags struct {
	Bootstrap               []string
	CommandConfig, Listener string
	Live                    bool
	// Chosen is the Kafka cluster of --live, once it is found. preferred narrows the choice if several run.
	Chosen    *live.Cluster
	preferred func(*inventory.Cluster) bool
}

// Given reports whether the flags name a Kafka cluster.
func (f *BrokerFlags) Given() bool { return len(f.Bootstrap) > 0 || f.Live }

// Validate rejects the flags that would have no effect.
func (f *BrokerFlags) Validate() error {
	switch {
	case f.Live && len(f.Bootstrap) > 0:
		return errors.New("specify either --bootstrap or --live, not both")
	case f.CommandConfig != "" && !f.Given():
		return errors.New("--command-config needs --bootstrap or --live")
	case f.Listener != "" && !f.Live:
		return errors.New("--listener needs --live")
	default:
		return nil
	}
}

// Session is a client of a Kafka cluster, with what is known about the brokers. Only --live
// shows their config.
type Session struct {
	*kafka.Client
	// Name identifies the cluster in messages.
	Name string
	// actsAs is the principal that --live assumes on a listener with mesh identity, or empty.
	actsAs string
	// Config combines the pods' config with --super-users and --allow-if-none.
	Config                            access.Config
	superUsersKnown, allowIfNoneKnown bool
	// Undecided is set if ACLs alone do not determine access.
	Undecided error
	// proxied is true if all brokers see clients connect from their own sidecar.
	proxied bool
	// live is the connection of --live, or nil.
	live *live.Connection
}

// Explain adds the remedy to an error for a request that the brokers denied to --live.
func (s *Session) Explain(err error) error {
	if s.live == nil {
		return err
	}
	return s.live.Explain(err)
}

// CurrentACLs lists the ACLs, and explains a denial.
func (s *Session) CurrentACLs(ctx context.Context) ([]access.Binding, error) {
	acls, err := s.Client.CurrentACLs(ctx)
	return acls, s.Explain(err)
}

// OpenSession opens a session with the brokers of --bootstrap or --live. The caller closes it.
func (r *Reader) OpenSession(ctx context.Context) (s *Session, err error) {
	if !r.Brokers.Given() {
		return nil, errors.New("specify the brokers with --bootstrap or --live")
	}
	s = &Session{Name: strings.Join(r.Brokers.Bootstrap, ","), superUsersKnown: r.SuperUsers != "", allowIfNoneKnown: r.AllowIfNone}
	s.Config.AllowIfNone = r.AllowIfNone
	if s.Config.SuperUsers, err = access.SuperUsers(r.SuperUsers); err != nil {
		return nil, fmt.Errorf("--super-users: %w", err)
	}
	var options kafka.Options
	if r.Brokers.CommandConfig != "" {
		if options, err = kafka.ReadCommandConfig(r.Brokers.CommandConfig); err != nil {
			return nil, fmt.Errorf("--command-config: %w", err)
		}
	}
	if r.Brokers.Live {
		err = r.connectLive(ctx, s, options)
	} else {
		options.Bootstrap = r.Brokers.Bootstrap
		s.Client, err = kafka.Connect(options)
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// AllowIfNone returns allow.everyone.if.no.acl.found, from the flag, the brokers or their pods. acls
// is the unfiltered result of ACLs.
func (s *Session) AllowIfNone(ctx context.Context, acls []access.Binding) (value, known bool) {
	if s.Config.AllowIfNone || s.allowIfNoneKnown {
		return s.Config.AllowIfNone, true
	}
	return s.Client.AllowIfNone(ctx, acls)
}

// readBrokers adds the brokers' ACLs and config to all, and returns a name for their source.
func (r *Reader) readBrokers(ctx context.Context, all *inventory.Set) (string, error) {
	s, err := r.OpenSession(ctx)
	if err != nil {
		return "", err
	}
	defer s.Close()
	acls, err := s.CurrentACLs(ctx)
	if errors.Is(err, kafka.ErrIsolated) {
		all.Doubts = append(all.Doubts, err)
	} else if err != nil {
		return "", err
	}
	all.Bindings = append(all.Bindings, acls...)
	all.Warnings = append(all.Warnings, s.hiddenConfig(ctx, acls)...)
	if r.Partition != "" || all.HasPartitionGrants() { // asking can make the broker log a denial
		all.Partitions = r.BrokerSupport(ctx, s, all.Partitions)
	}
	for _, user := range s.Config.SuperUsers {
		if !slices.Contains(all.Config.SuperUsers, user) {
			all.Config.SuperUsers = append(all.Config.SuperUsers, user)
		}
	}
	all.Config.AllowIfNone = all.Config.AllowIfNone || s.Config.AllowIfNone
	if r.Brokers.Live {
		all.Configured, all.Proxied = all.Configured || s.superUsersKnown && s.allowIfNoneKnown, s.proxied
		var versions []int
		for _, broker := range r.Brokers.Chosen.Pods {
			versions = append(versions, broker.Process.VersionNumber())
		}
		all.SetRanges(versions)
	}
	if s.Undecided != nil {
		all.Undecided = s.Undecided
	}
	return s.Name, nil
}

// hiddenConfig warns of each unknown property that may allow more than the ACLs do. A broker tells
// a client that may describe its config whether they are set, but hides their values.
func (s *Session) hiddenConfig(ctx context.Context, acls []access.Binding) (warnings []error) {
	if s.superUsersKnown && s.allowIfNoneKnown {
		return nil
	}
	set, unreadable := s.Set(ctx, kafka.SuperUsersProperty, kafka.AllowIfNoneProperty)
	warn := func(property, advice string) {
		if unreadable != nil {
			warnings = append(warnings, fmt.Errorf("cannot determine %s, which may allow more (%w); %s", property, unreadable, advice))
		} else {
			warnings = append(warnings, fmt.Errorf("%s sets %s but hides the value; %s", s.Name, property, advice))
		}
	}
	if !s.superUsersKnown && (unreadable != nil || slices.Contains(set, kafka.SuperUsersProperty)) {
		warn(kafka.SuperUsersProperty, "pass it with --super-users")
	}
	if unreadable != nil || slices.Contains(set, kafka.AllowIfNoneProperty) {
		if s.Config.AllowIfNone, s.allowIfNoneKnown = s.AllowIfNone(ctx, acls); !s.allowIfNoneKnown {
			warn(kafka.AllowIfNoneProperty, "if it is true, pass --allow-if-none")
		}
	}
	return warnings
}
