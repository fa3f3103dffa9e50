package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/verdict"
)

func principalCommand(a *app.App) *cobra.Command {
	var to app.Address
	var connection cluster.ConnectionFlags
	var output string
	command := &cobra.Command{
		Use:   "principal FILE|DIRECTORY|-... | KIND/NAME...",
		Short: "Show the Kafka principal a workload authenticates as",
		Long: `Show the Kafka principal that a workload authenticates as, for use in ACLs,
quotas and super.users. The principal depends on the listener. With mesh
identity it is the client's service account. Otherwise it is the certificate
subject, the SASL user, or User:ANONYMOUS.

A client in ambient mode has mesh identity too, provided that the broker's
sidecar accepts HBONE and no waypoint is in between.

KIND/NAME selects a workload in the cluster, represented by its newest pod, or a
single pod with pod/NAME. KafkaConnect, KafkaMirrorMaker2 and KafkaBridge
resources count as workloads.

With files, the brokers come from the manifests and --context-file, after the
webhook's changes: either pods and their Services, or a Strimzi Kafka resource.

The output covers the listeners that the workload's configuration refers to, or
the one selected with --to.

Exit codes:
  0  every workload has a principal
  1  a workload is rejected, or its principal is unknown
  2  invalid usage or unreadable input`,
		Example: `  # Show the principal to use in ACLs for a Deployment
  sluice principal --context-file kafka.yaml checkout.yaml

  # Show the principal of a running Deployment
  sluice principal -n shop deployment/checkout

  # Show the principal on another listener
  sluice principal --context-file kafka.yaml --to kafka.events:9093 \
    checkout.yaml`,
		Args:              app.AtLeastOneFile,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			inv, problems, err := loadInventory(ctx, a, &connection, arguments)
			if err != nil {
				return err
			}
			return writePrincipals(a, inv, problems, to, output == "json")
		}),
	}
	a.ReviewFlags(command)
	a.KustomizeFlag(command)
	cluster.Flags(command, &connection.Cluster)
	command.Flags().Var(&to, "to", "broker `HOST:PORT`, as the client would configure it")
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}

// principalJSON is one item of the JSON output: a workload's principal on one listener.
type principalJSON struct {
	Object    verdict.Object `json:"object"`
	To        string         `json:"to"`
	Listener  string         `json:"listener"`
	Principal string         `json:"principal,omitempty"`
	Refused   bool           `json:"refused,omitempty"`
	Because   string         `json:"because"`
	byMesh    bool
}

// loadInventory reads files, or the named workloads from the cluster.
func loadInventory(ctx context.Context, a *app.App, connection *cluster.ConnectionFlags, arguments []string) (inv *inventory.Inventory, problems []error, err error) {
	inv = &inventory.Inventory{}
	var wanted []objectRef
	for _, argument := range arguments {
		if object, ok := parseRef(argument); ok && !exists(argument) {
			wanted = append(wanted, object)
		}
	}
	switch len(wanted) {
	case 0:
		problems, err = readInventory(ctx, inv, a, a.Inputs(arguments))
	case len(arguments):
		if err = loadCluster(ctx, inv, a, connection, wanted...); err == nil {
			err = keepWanted(inv, wanted, a.Namespace)
		}
	default:
		err = errors.New("specify either files or workloads in the cluster, not both")
	}
	return inv, problems, err
}

func writePrincipals(a *app.App, inv *inventory.Inventory, problems []error, to app.Address, asJSON bool) error {
	outcome := app.Tally{App: a}
	outcome.Count(problems)
	var all []principalJSON
	for _, client := range inv.Clients {
		all = append(all, principalsOf(inv, client, to)...)
	}
	if len(all) == 0 && !outcome.Unusable {
		return emptyResultError(inv, to)
	}
	list := app.Array{To: a.Stdout, Opening: "[", Closing: "]\n"}
	var err error
	var rows [][]string
	for i := range all {
		one := &all[i]
		outcome.Failed = outcome.Failed || one.Principal == ""
		if asJSON {
			if err := list.Add(one); err != nil {
				return err
			}
			continue
		}
		name := cmp.Or(one.Principal, "unknown")
		if one.Refused {
			name = "rejected"
		}
		rows = append(rows, []string{one.Object.String(), one.To, name, one.Because})
	}
	if asJSON {
		err = list.End()
	} else if len(rows) > 0 {
		err = a.WriteTable([]string{"WORKLOAD", "TO", "PRINCIPAL", "REASON"}, rows)
	}
	if err != nil {
		return err
	}
	return outcome.Exit()
}

// principalsOf returns the client's principal on each listener it uses, or only at to if that is set.
// A broker is not listed as its own client.
func principalsOf(inv *inventory.Inventory, client *pipeline.Client, to app.Address) (all []principalJSON) {
	for _, endpoint := range inv.EndpointsOf(client, links.Address(to)) {
		if endpoint.Listener.Brokers == client.Object {
			continue
		}
		listener := *endpoint.Listener
		if to.Host != "" {
			listener.Addresses = []pods.Address{endpoint.To}
		}
		identity := identityAt(inv, client, &listener, endpoint)
		one := principalJSON{
			Object: client.Object, To: endpoint.To.String(), Listener: listener.Listener,
			Principal: identity.Principal, Refused: identity.Refused, Because: identity.Because, byMesh: listener.By == pods.KnownByMesh,
		}
		// Several StatefulSets may share a Service, and Strimzi pods spell listener names
		// differently.
		if !slices.ContainsFunc(all, func(other principalJSON) bool {
			return other == one || other.To == one.To && one.Principal != "" && other.Principal == one.Principal
		}) {
			all = append(all, one)
		}
	}
	return all
}

// identityAt returns a client's identity on a listener, unless its connection is rejected first.
func identityAt(inv *inventory.Inventory, client *pipeline.Client, listener *pods.ClientListener, to inventory.Endpoint) pipeline.ClientIdentity {
	identity := pipeline.Arrive(client, listener, inv.Users())
	if !identity.Refused && inv.Rejection != nil && to.Written.Host != "" {
		if because, fix := inv.Rejection(client, to); because != "" {
			return pipeline.ClientIdentity{Refused: true, Because: because, Fix: fix}
		}
	}
	return identity
}

// emptyResultError explains why no principal was found.
func emptyResultError(inv *inventory.Inventory, to app.Address) error {
	switch {
	case len(inv.Clients) == 0:
		return errors.New("no workloads found in the manifests")
	case len(inv.Listeners) == 0:
		return errors.New("no brokers with known listeners found; add their manifests with --context-file")
	case to.Host != "":
		return fmt.Errorf("--to: no broker listener found at %s; add the manifests of the brokers and their Service with --context-file", to.String())
	default:
		return errors.New("no workload refers to a broker address; specify one with --to")
	}
}
