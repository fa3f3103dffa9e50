// Package connections has the command that says who can connect to whom.
package connections

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
)

// Commands returns it.
func Commands(a *app.App) []*cobra.Command { return []*cobra.Command{canConnectCommand(a)} }

// asking is one run of the command: its flags.
type asking struct {
	*app.App
	files  []string
	looks  cluster.ConnectionFlags
	output string
}

func canConnectCommand(a *app.App) *cobra.Command {
	q := &asking{App: a}
	command := &cobra.Command{
		Use:   "can-connect [FROM HOST:PORT]",
		Short: "Say whether a workload comes through to Kafka in the mesh, and where it ends",
		Long: `Can-connect follows a connection step by step, as Istio decides it: the name, the port of the
Service, the TLS that the client's proxy adds and the one that the server's proxy demands, the
AuthorizationPolicies, the listener that answers, and the address that it tells clients. It says
where the connection ends, and what mends it.

FROM is a workload: NAME, KIND/NAME or NAMESPACE/NAME; or "outside", for a client outside of the
cluster, who comes by an Istio Gateway and the tcp and tls routes of VirtualServices. HOST:PORT is
what the client has in its configuration. Without them all connections are told that workloads name in variables, commands and
ConfigMaps, broken ones first. These include the connections of Strimzi's nodes and operators, and
a KafkaConnect, KafkaMirrorMaker2 or KafkaBridge counts as a workload.

It asks the cluster, for which one may have to list pods, namespaces, Services and the mesh's
policies; with -f manifests. These, with --context, count as all policies and DestinationRules that
there are, and have to have the namespaces with their labels. sluice context export writes these.
Of a cluster KEDA's scalers are followed where one may list them.

To a host outside of the cluster it says whether the mesh lets the client out, and no more. Not
followed are NetworkPolicies, policies with the action CUSTOM, ambient mode, and VirtualServices for clients inside.

Exit code: 0 yes; 1 no; 2 it is not known, wrong usage, or input that could not be read.`,
		Example: `  # Does this deployment reach the brokers?
  sluice can-connect -n shop deploy/checkout kafka.events:9092

  # Will it, once these manifests are applied?
  sluice can-connect shop/checkout kafka.events:9092 -f manifests/ --context context.yaml

  # Do clients outside reach the brokers, and what these then tell them to dial?
  sluice can-connect outside kafka.example.org:9094

  # All connections of a cluster, broken ones first
  sluice can-connect`,
		Args: func(_ *cobra.Command, arguments []string) error {
			if len(arguments) != 0 && len(arguments) != 2 {
				return errors.New("name both, a workload and the HOST:PORT that it dials; or neither, for all connections")
			}
			return nil
		},
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              app.Running(q.run),
	}
	flags := command.Flags()
	flags.StringArrayVarP(&q.files, "filename", "f", nil, "`FILE`, directory or - with manifests, in place of the cluster; repeatable")
	_ = command.MarkFlagFilename("filename", app.ManifestExtensions...)
	a.ReviewFlags(command)
	flags.Lookup("namespace").Usage = "`NAMESPACE` of FROM, and of objects in files that name none"
	cluster.Flags(command, &q.looks.Cluster)
	app.Choose(command, &q.output, "output", "o", "format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func (q *asking) run(ctx context.Context, arguments []string) error {
	if len(q.files) == 0 && len(q.ContextFiles) > 0 {
		return errors.New("--context belongs to manifests: name these with -f")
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
		one, err := q.connect(ctx, network, arguments[0], to)
		if err != nil {
			return err
		}
		err = q.write([]*pipeline.Connection{one}, true)
		return q.exit([]*pipeline.Connection{one}, &outcome, err)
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
		all = append(all, connections...)
	}
	all = append(all, network.Entering(ctx)...)
	if len(all) == 0 && !outcome.Unusable {
		return errors.New("no workload here names a Service that is here, too: add the others with --context, or ask for one connection by FROM and HOST:PORT")
	}
	sorted(all)
	return q.exit(all, &outcome, q.write(all, false))
}

// outside is what FROM is for a client outside of the cluster.
const outside = "outside"

// connect follows the connection that somebody asks for.
func (q *asking) connect(ctx context.Context, network *pipeline.Network, named string, to app.Address) (*pipeline.Connection, error) {
	if named == outside {
		return network.Enter(ctx, to.Host, to.Port), nil
	}
	from, err := find(network.Members, named, q.Namespace)
	if err != nil {
		return nil, err
	}
	return network.Connect(ctx, from, to.Host, to.Port)
}

// exit says how the program ends.
func (q *asking) exit(all []*pipeline.Connection, outcome *app.Tally, err error) error {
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

// network reads the cluster, or the manifests and what lies around them.
func (q *asking) network(ctx context.Context) (*pipeline.Network, []error, error) {
	if len(q.files) == 0 {
		running, settings, err := q.looks.Look(ctx, q.App)
		if err != nil {
			return nil, nil, err
		}
		network, err := running.Network(ctx, settings)
		return network, nil, err
	}
	inputs := q.Inputs(q.files)
	review, problems, err := q.Prepare(ctx, inputs)
	if err != nil {
		return nil, nil, err
	}
	network, unread, err := review.Network(ctx, inputs, pipeline.Whole)
	return network, append(problems, unread...), err
}
