package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// principalOptions holds the flags of the principal command.
type principalOptions struct {
	*app.App
	files      []string
	to         app.Address
	connection cluster.ConnectionFlags
	output     string
}

func principalCommand(a *app.App) *cobra.Command {
	p := &principalOptions{App: a}
	command := &cobra.Command{
		Use:   "principal [CLIENT...] [FILE|DIRECTORY|-...]",
		Short: "Show the Kafka principal a workload authenticates as",
		Long: `Show the Kafka principal that a workload authenticates as, for use in ACLs,
quotas and super.users. With mesh identity or tokens it is the client's service
account. Otherwise it is the certificate subject, the SASL user, or
User:ANONYMOUS.

CLIENT is KIND/NAME, such as deploy/checkout or sa/checkout, or NAMESPACE/NAME.
Without one, all workloads are shown. Each has a line for every listener that
its configuration refers to, or for the one selected with --to.

The workloads and brokers come from the cluster, or from the manifests of -f, -k
and the arguments.

Exit codes:
  0  every workload has a principal
  1  a workload is rejected, or its principal is unknown
  2  invalid usage or unreadable input`,
		Example: `  # Show the principal of a running Deployment
  sluice principal deploy/checkout -n shop

  # Show those of all workloads in some manifests
  sluice principal -f checkout.yaml --context-file kafka.yaml

  # Show the principal on another listener
  sluice principal shop/checkout --to kafka.events:9093 -k overlays/prod`,
		ValidArgsFunction: app.CompleteManifests,
		RunE:              app.Running(p.run),
	}
	command.Flags().StringArrayVarP(&p.files, "filename", "f", nil, "read manifests from `FILE`, a directory or - instead of the cluster (repeatable)")
	_ = command.MarkFlagFilename("filename", app.ManifestExtensions...)
	a.KustomizeFlagFor(command, &p.files)
	a.ReviewFlags(command)
	a.EnvironmentFlags(command)
	command.Flags().Lookup("namespace").Usage = "`NAMESPACE` of the client, and of objects without one"
	cluster.Flags(command, &p.connection.Cluster)
	command.Flags().Var(&p.to, "to", "broker `HOST:PORT`, as the client would configure it")
	app.Choose(command, &p.output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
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
	// byAccount is true if the principal is that of its service account.
	byMesh, byAccount bool
}

func (p *principalOptions) run(ctx context.Context, arguments []string) error {
	inv, selected, err := p.load(ctx, arguments)
	if err != nil {
		return err
	}
	outcome := app.Tally{App: p.App}
	outcome.Count(inv.Unread)
	var all []principalJSON
	shown := map[verdict.Object]bool{}
	for _, one := range selected {
		var own []principalJSON
		if one.client != nil {
			own = principalsOf(inv, one.client, p.to)
		} else if !shown[one.account] { // its workloads come first, and say more
			own = accountPrincipals(inv, one.account, p.to)
		}
		all, shown[one.account] = append(all, own...), shown[one.account] || len(own) > 0
	}
	switch {
	case len(all) > 0 || outcome.Unusable:
		return writePrincipals(p.App, all, &outcome, p.output == "json")
	case len(selected) == 0:
		return errors.New("no workloads found in the manifests")
	case selected[0].client == nil && len(inv.Listeners) > 0:
		return errors.New("a service account only has a principal on a listener with mesh identity or tokens, and none was found; name a workload instead")
	default:
		return emptyResultError(inv, p.to)
	}
}

// accountPrincipals returns a service account's principal on each listener that has one, or only
// at to if that is set.
func accountPrincipals(inv *inventory.Inventory, account verdict.Object, to app.Address) (all []principalJSON) {
	selected := inv.EndpointsAt(topology.Origin{Namespace: account.Namespace}, links.Address(to))
	for i := range inv.Listeners {
		listener := &inv.Listeners[i]
		if !inventory.KnowsAccounts(listener) || len(listener.Addresses) == 0 ||
			to.Host != "" && !slices.ContainsFunc(selected, func(at inventory.Endpoint) bool { return at.Listener == listener }) {
			continue
		}
		one := principalJSON{
			Object: account, To: listener.Addresses[0].String(), Listener: listener.Listener,
			Principal: inv.Naming(listener)(account.Namespace, account.Name), Because: "the mesh authenticates the service account of a pod in the mesh",
		}
		if listener.By == broker.AuthToken {
			one.Because = "the listener validates the tokens of service accounts"
		}
		if !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	if len(all) == 0 && inv.Limited != nil {
		return []principalJSON{{Object: account, Because: hiddenBrokers(inv)}}
	}
	return all
}

func writePrincipals(a *app.App, all []principalJSON, outcome *app.Tally, asJSON bool) error {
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
func principalsOf(inv *inventory.Inventory, client *links.Client, to app.Address) (all []principalJSON) {
	for _, endpoint := range inv.EndpointsOf(client, links.Address(to)) {
		if config := inv.ConfigOf(endpoint.Listener); endpoint.Listener.Brokers == client.Object || config != nil && config.Brokers == client.Object && to.Host == "" {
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
		account := objectref.AccountOf(client.Account())
		one.byAccount = one.byMesh || one.Principal == satoken.Principal(account.Namespace, account.Name)
		// Several StatefulSets may share a Service, and Strimzi pods spell listener names
		// differently.
		if !slices.ContainsFunc(all, func(other principalJSON) bool {
			return other == one || other.To == one.To && one.Principal != "" && other.Principal == one.Principal
		}) {
			all = append(all, one)
		}
	}
	return append(all, hiddenEndpoints(inv, client, to)...)
}

func hiddenBrokers(inv *inventory.Inventory) string {
	return "it depends on brokers that are not visible from namespace " + inv.Limited.Namespace + "; " + inv.Limited.Missing
}

// hiddenEndpoints returns an unknown principal for each address whose brokers the user may not see.
func hiddenEndpoints(inv *inventory.Inventory, client *links.Client, to app.Address) (all []principalJSON) {
	if inv.Limited == nil {
		return nil
	}
	addresses := slices.DeleteFunc(slices.Clone(client.Dials), func(at links.Address) bool { return client.UsageOf(at).Protocol != links.Kafka })
	if to.Host != "" {
		addresses = []links.Address{links.Address(to)}
	}
	for _, at := range addresses {
		if address := app.Address(at); len(inv.EndpointsOf(client, at)) == 0 {
			all = append(all, principalJSON{Object: client.Object, To: address.String(), Because: hiddenBrokers(inv)})
		}
	}
	return all
}

// identityAt returns a client's identity on a listener, unless its connection is rejected first.
func identityAt(inv *inventory.Inventory, client *links.Client, listener *pods.ClientListener, to inventory.Endpoint) graph.ClientIdentity {
	identity := graph.Arrive(client, listener, inv.Users())
	switch account := objectref.AccountOf(client.Account()); {
	case !inventory.IsReported(listener) || identity.Refused || listener.By == broker.AuthToken:
	case listener.By != pods.KnownByMesh || client.Sidecar() == mesh.No: // an ambient client depends on the brokers' pods
		identity = graph.ClientIdentity{Because: hiddenBrokers(inv)}
	case identity.Principal != "":
		identity.Principal = inv.Naming(listener)(account.Namespace, account.Name)
	}
	if !identity.Refused {
		if because, fix := inv.Rejection(client, to); because != "" {
			return graph.ClientIdentity{Refused: true, Because: because, Fix: fix}
		}
	}
	return identity
}

// emptyResultError explains why no principal was found.
func emptyResultError(inv *inventory.Inventory, to app.Address) error {
	switch {
	case len(inv.Listeners) == 0 && inv.Limited == nil:
		return errors.New("no brokers with known listeners found; add their manifests with --context-file")
	case to.Host != "":
		return fmt.Errorf("--to: no broker listener found at %s; add the manifests of the brokers and their Service with --context-file", to.String())
	default:
		return errors.New("no workload refers to a broker address; specify one with --to")
	}
}
