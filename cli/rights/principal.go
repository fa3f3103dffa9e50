package rights

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system/aclquery"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// principalOptions holds the flags of the principal command.
type principalOptions struct {
	aclOptions
	output string
}

func principalCommand(a *app.App) *cobra.Command {
	p := &principalOptions{aclOptions: newOptions(a, inventory.Selection{})}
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
	command.Flags().StringArrayVarP(&p.Files, "filename", "f", nil, "read manifests from `FILE`, a directory or - instead of the cluster (repeatable)")
	_ = command.MarkFlagFilename("filename", app.ManifestExtensions...)
	a.KustomizeFlagFor(command, &p.Files)
	a.ReviewFlags(command)
	a.EnvironmentFlags(command)
	command.Flags().Lookup("namespace").Usage = "`NAMESPACE` of the client, and of objects without one"
	cluster.Flags(command, &p.Connection.Cluster)
	command.Flags().Var((*app.Address)(&p.To), "to", "broker `HOST:PORT`, as the client would configure it")
	app.Choose(command, &p.output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func (p *principalOptions) run(ctx context.Context, arguments []string) error {
	files, wanted := p.split(arguments)
	inv, preferred, err := p.ReadClients(ctx, files, wanted)
	if err != nil {
		return err
	}
	all, err := p.Principals(inv, wanted, preferred)
	if err != nil {
		return err
	}
	outcome := app.Tally{App: p.App}
	outcome.Count(inv.Unread)
	return writePrincipals(p.App, all, &outcome, p.output == "json")
}

// split separates the clients among the arguments from the files. An existing file wins, and a missing
// one is reported as a file if it is named like a manifest.
func (p *principalOptions) split(arguments []string) (files []string, wanted []objectref.Ref) {
	for _, argument := range arguments {
		client, err := objectref.Parse(argument, p.Namespace)
		if err != nil || client.IsBare() || input.Exists(argument) || slices.Contains(app.ManifestExtensions, strings.TrimPrefix(filepath.Ext(argument), ".")) {
			files = append(files, argument)
		} else {
			wanted = append(wanted, client)
		}
	}
	return append(files, p.Files...), wanted
}

func writePrincipals(a *app.App, all []aclquery.ListenerPrincipal, outcome *app.Tally, asJSON bool) error {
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
