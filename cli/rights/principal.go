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
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/verdict"
)

func principalCommand(a *app.App) *cobra.Command {
	var to app.Address
	var looks cluster.ConnectionFlags
	var output string
	command := &cobra.Command{
		Use:   "principal FILE|DIRECTORY|-... | KIND/NAME...",
		Short: "Say as whom a workload is known to Kafka's brokers, and what makes it so",
		Long: `Principal says by which name brokers know the workloads of manifests, as ACLs, quotas and
super.users have it. It depends on the listener: on one that takes the mesh's identity a client is
its service account, on others the subject of its certificate, the user as whom it logs in, or
User:ANONYMOUS.

KIND/NAME is a workload of the cluster, as its newest pod runs, or pod/NAME. A KafkaConnect,
KafkaMirrorMaker2 or KafkaBridge counts as a workload. With files the brokers are those among the manifests and in --context, as they are once admitted: pods with their
Services, or a Kafka resource of Strimzi's. The listeners are those whose addresses a workload
names, or the one of --to.

Exit code: 0 each has a name; 1 one is refused, or its name cannot be known; 2 wrong usage, or input
that could not be read.`,
		Example: `  # Whom does this deployment have to be in ACLs?
  sluice principal --context kafka.yaml checkout.yaml

  # Whom do the brokers take it for, as it runs?
  sluice principal -n shop deployment/checkout

  # Whom would it be on another listener?
  sluice principal --context kafka.yaml --to kafka.events:9093 checkout.yaml`,
		Args:              app.AtLeastOneFile,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			m, problems, err := meet(ctx, a, &looks, arguments)
			if err != nil {
				return err
			}
			return writePrincipals(a, m, problems, to, output == "json")
		}),
	}
	a.ReviewFlags(command)
	cluster.Flags(command, &looks.Cluster)
	command.Flags().Var(&to, "to", "`HOST:PORT` of the brokers, as the client would dial it")
	app.Choose(command, &output, "output", "o", "format: `text|json`; JSON is always an array", "text", "json")
	return command
}

// known is an item of the JSON of principal: a workload at a listener.
type known struct {
	Object    verdict.Object `json:"object"`
	To        string         `json:"to"`
	Listener  string         `json:"listener"`
	Principal string         `json:"principal,omitempty"`
	Refused   bool           `json:"refused,omitempty"`
	Because   string         `json:"because"`
}

// meet reads files, or asks the cluster for workloads.
func meet(ctx context.Context, a *app.App, looks *cluster.ConnectionFlags, arguments []string) (m *meeting, problems []error, err error) {
	m = &meeting{}
	var wanted []named
	for _, argument := range arguments {
		if object, ok := readNamed(argument); ok && !isThere(argument) {
			wanted = append(wanted, object)
		}
	}
	switch len(wanted) {
	case 0:
		problems, err = m.read(ctx, a, a.Inputs(arguments))
	case len(arguments):
		if err = m.running(ctx, a, looks, wanted...); err == nil {
			err = m.only(wanted, a.Namespace)
		}
	default:
		err = errors.New("name either files or workloads of the cluster")
	}
	return m, problems, err
}

func writePrincipals(a *app.App, m *meeting, problems []error, to app.Address, asJSON bool) error {
	outcome := app.Tally{App: a}
	outcome.Count(problems)
	var all []known
	for _, client := range m.clients {
		all = append(all, m.known(client, to)...)
	}
	if len(all) == 0 && !outcome.Unusable {
		return m.nobody(to)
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
			name = "refused"
		}
		rows = append(rows, []string{one.Object.String(), one.To, name, one.Because})
	}
	if asJSON {
		err = list.End()
	} else if len(rows) > 0 {
		err = a.WriteTable([]string{"WORKLOAD", "TO", "KNOWN AS", "BECAUSE"}, rows)
	}
	if err != nil {
		return err
	}
	return outcome.Exit()
}

// known says whom brokers take a client for, where it dials them or at one address. Brokers are no
// clients of themselves.
func (m *meeting) known(client *pipeline.Client, to app.Address) (all []known) {
	ways := m.ways(client)
	if to.Host != "" {
		ways = m.waysTo(to.Host, to.Port, client.Object.Namespace)
	}
	for _, way := range ways {
		if way.door.Brokers == client.Object {
			continue
		}
		came := pipeline.Arrive(client, way.door, m.users())
		one := known{client.Object, way.to.String(), way.door.Listener, came.Principal, came.Refused, came.Because}
		// Several StatefulSets may be behind one Service, and Strimzi's pods spell listener names their own way.
		if !slices.ContainsFunc(all, func(other known) bool {
			return other == one || other.To == one.To && one.Principal != "" && other.Principal == one.Principal
		}) {
			all = append(all, one)
		}
	}
	return all
}

// nobody says why there is no answer.
func (m *meeting) nobody(to app.Address) error {
	switch {
	case len(m.clients) == 0:
		return errors.New("there is no workload in these files")
	case len(m.doors) == 0:
		return errors.New("there are no brokers in these files whose listeners can be seen: add their manifests with --context")
	case to.Host != "":
		return fmt.Errorf("--to: no listener of the brokers in these files is at %s: add the manifests of the brokers and of their Service with --context", to.String())
	default:
		return errors.New("no workload in these files names an address of the brokers: say it with --to")
	}
}
