// Package connections implements the can-connect command.
package connections

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
)

// Commands returns the package's top-level commands.
func Commands(a *app.App) []*cobra.Command { return []*cobra.Command{canConnectCommand(a)} }

// options holds the flags of the can-connect command.
type options struct {
	*app.App
	files      []string
	connection cluster.ConnectionFlags
	output     string
	probe      probeOptions
	// unrendered is set if an overlay in the files leaves every answer open.
	unrendered string
}

func canConnectCommand(a *app.App) *cobra.Command {
	q := &options{App: a}
	command := &cobra.Command{
		Use:   "can-connect [FROM HOST:PORT]",
		Short: "Check whether a workload can reach Kafka through the mesh",
		Long: `Trace a Kafka connection step by step: DNS, the Service port, NetworkPolicies,
mTLS or HBONE between the proxies, AuthorizationPolicies, the listener's
security protocol, and then the address that each broker advertises. The answer
is yes only if every step is. The output shows where the connection fails and
how to fix it, or what would settle an unknown answer, and what it assumes.

FROM is a workload (NAME, KIND/NAME or NAMESPACE/NAME), or "outside" for an
external client that connects through a gateway. Resources such as KafkaConnect
and Rollout count as workloads. HOST:PORT is the address in the client's
configuration.

Without arguments, list every bootstrap address and the connections between
Kafka's own nodes, failing ones first. Other connections take one line, and do
not affect the exit code if they are unknown. JSON has them all.

By default, the command reads the cluster. It needs to list pods and namespaces;
any other kind that you may not list, such as Services, NetworkPolicies or
Istio's resources, makes the answers that depend on it unknown. With -f or -k,
it reads manifests instead, and a policy that is not among them or in
--context-file counts as absent. "sluice context export" prints a cluster's.

For a client in another cluster of the mesh, pass the manifests of both clusters
with -f, and label the client's pods with topology.istio.io/network.

Each end may have a sidecar, be in ambient mode, or be outside the mesh.
Waypoints, Cilium and Calico policies, EnvoyFilters, CUSTOM authorizers and the
listeners of hosts outside the cluster give unknown.

` + probeHelp + `Exit codes:
  0  yes
  1  no
  2  unknown, invalid usage or unreadable input`,
		Example: `  # Check whether a Deployment can reach the brokers
  sluice can-connect -n shop deploy/checkout kafka.events:9092

  # Check manifests before applying them
  sluice can-connect shop/checkout kafka.events:9092 \
    -f manifests/ --context-file context.yaml

  # Check external access, including the advertised addresses
  sluice can-connect outside kafka.example.org:9094

  # List all connections in the cluster, failing ones first
  sluice can-connect`,
		Args: func(_ *cobra.Command, arguments []string) error {
			if len(arguments) != 0 && len(arguments) != 2 {
				return errors.New("specify both a workload and HOST:PORT, or no arguments to list all connections")
			}
			return nil
		},
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              app.Running(q.run),
	}
	flags := command.Flags()
	flags.StringArrayVarP(&q.files, "filename", "f", nil, "read manifests from `FILE`, a directory or - instead of the cluster (repeatable)")
	_ = command.MarkFlagFilename("filename", app.ManifestExtensions...)
	a.KustomizeFlagFor(command, &q.files)
	a.ReviewFlags(command)
	flags.Lookup("namespace").Usage = "`NAMESPACE` of FROM, and for objects that do not specify one"
	q.addProbeFlags(command)
	a.AssumeAmbientFlag(command)
	cluster.Flags(command, &q.connection.Cluster)
	app.Choose(command, &q.output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func (q *options) run(ctx context.Context, arguments []string) error {
	if len(q.files) == 0 && len(q.ContextFiles) > 0 {
		return errors.New("--context-file can only be used with manifests; pass them with -f")
	}
	if q.probe.enabled && len(q.AssumeAmbient) > 0 {
		return errors.New("--probe cannot be used with --assume-ambient, because it tests the cluster as it is")
	}
	if err := q.checkProbeFlags(arguments); err != nil {
		return err
	}
	var to app.Address
	if len(arguments) > 0 {
		if err := to.Set(arguments[1]); err != nil {
			return err
		}
	}
	network, problems, err := q.network(ctx)
	if err != nil {
		return err
	}
	outcome := app.Tally{App: q.App}
	outcome.Count(problems)
	if len(arguments) > 0 {
		return q.answerOne(ctx, network, arguments[0], to, &outcome)
	}
	for _, message := range network.Unlisted {
		q.Warn(errors.New("connections may be missing: " + message))
	}
	var all []*pipeline.Connection
	for _, member := range network.Members {
		if len(q.files) == 0 && q.Namespace != "" && member.Named().Namespace != q.Namespace {
			continue
		}
		connections, err := network.Connections(ctx, member)
		if err != nil {
			return err
		}
		all = append(append(all, connections...), network.DuringRestart(ctx, member)...)
	}
	all = append(all, network.Entering(ctx)...)
	if len(all) == 0 && !outcome.Unusable {
		return errors.New("no workload names a bootstrap address or a known Service; add the missing objects with --context-file, or specify FROM and HOST:PORT")
	}
	if len(all) == 0 && q.output != "json" {
		return outcome.Exit() // the unreadable input has been reported
	}
	q.doubt(all...)
	sortConnections(all)
	err = q.write(all, nil, false)
	return q.exit(slices.DeleteFunc(all, func(one *pipeline.Connection) bool { return isOther(one) && one.Answer == mesh.Unknown }), &outcome, err)
}

// outside is the FROM argument for a client outside the cluster.
const outside = "outside"

// answerOne traces, probes and prints the connection given on the command line. What a probe
// observes takes precedence for the exit code.
func (q *options) answerOne(ctx context.Context, network *pipeline.Network, named string, to app.Address, outcome *app.Tally) error {
	if named == outside {
		all := []*pipeline.Connection{network.Enter(ctx, to.Host, to.Port)}
		q.doubt(all...)
		return q.exit(all, outcome, q.write(all, nil, true))
	}
	members, err := find(network.Members, named, q.Namespace)
	if err != nil {
		return err
	}
	one, from, err := network.ConnectAll(ctx, members, to.Host, to.Port)
	if err != nil {
		return err
	}
	for _, blocked := range network.DuringRestart(ctx, from) {
		q.Warn(errors.New(blocked.From.Object.Name + " cannot connect to " + blocked.To + " " + blocked.Because))
	}
	q.doubt(one)
	var observed *observation
	if q.probe.enabled {
		if observed, err = q.observe(ctx, from, one); err != nil {
			return err
		}
	}
	all := []*pipeline.Connection{one}
	err = q.write(all, observed, true)
	if observed != nil && observed.Answer != mesh.Unknown {
		one.Answer = observed.Answer
	}
	return q.exit(all, outcome, err)
}

// doubt makes answers unknown if an overlay was not applied.
func (q *options) doubt(all ...*pipeline.Connection) {
	for _, one := range all {
		if q.unrendered != "" && one.Answer != mesh.Unknown {
			one.Answer, one.Fix, one.Because = mesh.Unknown, "", q.unrendered
		}
	}
}

// exit returns err if it is set, or else the exit status. A failed connection takes precedence over
// an unknown one.
func (q *options) exit(all []*pipeline.Connection, outcome *app.Tally, err error) error {
	if err != nil {
		return err
	}
	for _, one := range all {
		outcome.Failed = outcome.Failed || one.Answer == mesh.No
	}
	if !outcome.Failed {
		for _, one := range all {
			outcome.Unusable = outcome.Unusable || one.Answer == mesh.Unknown
		}
	}
	return outcome.Exit()
}

// network builds the connection graph from the cluster, or from the manifests and context files.
func (q *options) network(ctx context.Context) (*pipeline.Network, []error, error) {
	if len(q.files) == 0 {
		live, settings, err := q.connection.Look(ctx, q.App)
		if err != nil {
			return nil, nil, err
		}
		network, err := live.Network(ctx, settings)
		return network, nil, err
	}
	inputs := q.Inputs(q.files)
	review, problems, err := q.Prepare(ctx, inputs)
	if err != nil {
		return nil, nil, err
	}
	q.unrendered = q.Unrendered(inputs)
	network, unread, err := review.Network(ctx, inputs, pipeline.Whole)
	return network, append(problems, unread...), err
}
