package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/ops/live"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// brokerFlags holds the flags that say how to reach a Kafka cluster.
type brokerFlags struct {
	bootstrap               addressList
	commandConfig, listener string
	live                    bool
	// preferred narrows the choice of --live if several Kafka clusters run, and chosen is the result.
	preferred func(*inventory.Cluster) bool
	chosen    *live.Cluster
	// roleNamespaces lists the Kafka namespaces of the Roles controller that --live found.
	roleNamespaces []string
	// notice is the warning about the access of --live that was printed last.
	notice string
}

// addressList is the value of --bootstrap.
type addressList []string

func (l *addressList) Type() string   { return "HOST:PORT,..." }
func (l *addressList) String() string { return strings.Join(*l, ",") }

func (l *addressList) Set(text string) error {
	for item := range strings.SplitSeq(text, ",") {
		var address app.Address
		if err := address.Set(strings.TrimSpace(item)); err != nil {
			return err
		}
		*l = append(*l, address.String())
	}
	return nil
}

// given reports whether the flags name a Kafka cluster.
func (f *brokerFlags) given() bool { return len(f.bootstrap) > 0 || f.live }

// validate rejects the flags that would have no effect.
func (f *brokerFlags) validate() error {
	switch {
	case f.live && len(f.bootstrap) > 0:
		return errors.New("specify either --bootstrap or --live, not both")
	case f.commandConfig != "" && !f.given():
		return errors.New("--command-config needs --bootstrap or --live")
	case f.listener != "" && !f.live:
		return errors.New("--listener needs --live")
	default:
		return nil
	}
}

// bootstrapFlag adds --bootstrap, --live, and the flags that they use.
func (r *aclOptions) bootstrapFlag(command *cobra.Command) {
	flags := command.Flags()
	flags.Var(&r.brokers.bootstrap, "bootstrap", "addresses of Kafka brokers: `HOST:PORT,...`")
	flags.StringVar(&r.brokers.commandConfig, "command-config", "", "`FILE` with Kafka client properties for TLS and SASL")
	_ = command.MarkFlagFilename("command-config")
	flags.BoolVar(&r.brokers.live, "live", false, "reach the brokers by port-forward; this is full Kafka administration")
	flags.StringVar(&r.brokers.listener, "listener", "", "`NAME` or port of the listener for --live (default: the first that fits)")
	r.kubeconfigFlags(command)
	command.PreRunE = func(*cobra.Command, []string) error { return r.brokers.validate() }
}

// kubeconfigFlags adds --kubeconfig and --kube-context, unless the command has them.
func (r *aclOptions) kubeconfigFlags(command *cobra.Command) {
	if command.Flags().Lookup("kubeconfig") == nil {
		cluster.Flags(command, &r.connection.Cluster)
	}
}

// brokerSession is a client of a Kafka cluster, with what is known about the brokers. Only --live
// shows their config.
type brokerSession struct {
	*kafka.Client
	// name identifies the cluster in messages.
	name string
	// actsAs is the principal that --live assumes on a listener with mesh identity, or empty.
	actsAs string
	// config combines the pods' config with --super-users and --allow-if-none.
	config                            access.Config
	superUsersKnown, allowIfNoneKnown bool
	// undecided is set if ACLs alone do not determine access.
	undecided error
	// proxied is true if all brokers see clients connect from their own sidecar.
	proxied bool
	// live is the connection of --live, or nil.
	live *live.Connection
}

// explain adds the remedy to an error for a request that the brokers denied to --live.
func (s *brokerSession) explain(err error) error {
	if s.live == nil {
		return err
	}
	return s.live.Explain(err)
}

// CurrentACLs is that of the client, with explain.
func (s *brokerSession) CurrentACLs(ctx context.Context) ([]access.Binding, error) {
	acls, err := s.Client.CurrentACLs(ctx)
	return acls, s.explain(err)
}

// connect opens a session with the brokers of --bootstrap or --live. The caller closes it.
func (r *aclOptions) connect(ctx context.Context) (s *brokerSession, err error) {
	if !r.brokers.given() {
		return nil, errors.New("specify the brokers with --bootstrap or --live")
	}
	s = &brokerSession{name: r.brokers.bootstrap.String(), superUsersKnown: r.SuperUsers != "", allowIfNoneKnown: r.AllowIfNone}
	s.config.AllowIfNone = r.AllowIfNone
	if s.config.SuperUsers, err = access.SuperUsers(r.SuperUsers); err != nil {
		return nil, fmt.Errorf("--super-users: %w", err)
	}
	var options kafka.Options
	if r.brokers.commandConfig != "" {
		if options, err = kafka.ReadCommandConfig(r.brokers.commandConfig); err != nil {
			return nil, fmt.Errorf("--command-config: %w", err)
		}
	}
	if r.brokers.live {
		err = r.connectLive(ctx, s, options)
	} else {
		options.Bootstrap = r.brokers.bootstrap
		s.Client, err = kafka.Connect(options)
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// allowIfNone returns allow.everyone.if.no.acl.found, from the flag, the brokers or their pods. acls
// is the unfiltered result of ACLs.
func (s *brokerSession) allowIfNone(ctx context.Context, acls []access.Binding) (value, known bool) {
	if s.config.AllowIfNone || s.allowIfNoneKnown {
		return s.config.AllowIfNone, true
	}
	return s.AllowIfNone(ctx, acls)
}

// readBrokers adds the brokers' ACLs and config to all, and returns a name for their source.
func (r *aclOptions) readBrokers(ctx context.Context, all *inventory.Set) (string, error) {
	s, err := r.connect(ctx)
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
	if r.partition != "" || all.HasPartitionGrants() { // asking can make the broker log a denial
		all.Partitions = r.brokerSupport(ctx, s, all.Partitions)
	}
	for _, user := range s.config.SuperUsers {
		if !slices.Contains(all.Config.SuperUsers, user) {
			all.Config.SuperUsers = append(all.Config.SuperUsers, user)
		}
	}
	all.Config.AllowIfNone = all.Config.AllowIfNone || s.config.AllowIfNone
	if r.brokers.live {
		all.Configured, all.Proxied = all.Configured || s.superUsersKnown && s.allowIfNoneKnown, s.proxied
		var versions []int
		for _, broker := range r.brokers.chosen.Pods {
			versions = append(versions, broker.Process.VersionNumber())
		}
		all.SetRanges(versions)
	}
	if s.undecided != nil {
		all.Undecided = s.undecided
	}
	return s.name, nil
}

// hiddenConfig warns of each unknown property that may allow more than the ACLs do. A broker tells
// a client that may describe its config whether they are set, but hides their values.
func (s *brokerSession) hiddenConfig(ctx context.Context, acls []access.Binding) (warnings []error) {
	if s.superUsersKnown && s.allowIfNoneKnown {
		return nil
	}
	set, unreadable := s.Set(ctx, kafka.SuperUsersProperty, kafka.AllowIfNoneProperty)
	warn := func(property, advice string) {
		if unreadable != nil {
			warnings = append(warnings, fmt.Errorf("cannot determine %s, which may allow more (%w); %s", property, unreadable, advice))
		} else {
			warnings = append(warnings, fmt.Errorf("%s sets %s but hides the value; %s", s.name, property, advice))
		}
	}
	if !s.superUsersKnown && (unreadable != nil || slices.Contains(set, kafka.SuperUsersProperty)) {
		warn(kafka.SuperUsersProperty, "pass it with --super-users")
	}
	if unreadable != nil || slices.Contains(set, kafka.AllowIfNoneProperty) {
		if s.config.AllowIfNone, s.allowIfNoneKnown = s.allowIfNone(ctx, acls); !s.allowIfNoneKnown {
			warn(kafka.AllowIfNoneProperty, "if it is true, pass --allow-if-none")
		}
	}
	return warnings
}
