package cluster

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli/app"
)

func planCommand(a *app.App) *cobra.Command {
	var l ConnectionFlags
	var output string
	command := &cobra.Command{
		Use:   "plan",
		Short: "Say which running pods a restart would change, and in which order to restart",
		Long: `Plan compares the pods that run with what the webhook would make of their templates,
and lists the workloads to restart in a safe order: ZooKeeper first, then controllers,
then brokers, one voter at a time. It restarts nothing, and says how to go back.

Changes that shadow mode holds back are in the plan too, and marked. In the end it says what
somebody asked for and no restart brings, such as the mesh's identity on a port that bypasses
the proxy.

For brokers with mesh identity, the plan includes a new phase, plugin version or Secret value.
A workload whose next pod would be denied, or would lack its Secret, is listed first, without
restart commands. Comparing Secret values needs permission to get the Secret sluice-identity;
only its metadata is read.`,
		Example: `  # Before and after enforcing
  sluice plan

  # For a script, of one namespace
  sluice plan -n streams -o json`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(ctx context.Context, _ []string) error {
			cluster, settings, err := l.Look(ctx, a)
			if err != nil {
				return err
			}
			plan, err := audit.MakePlan(ctx, cluster, settings)
			if err != nil {
				return err
			}
			if output == "json" {
				return app.WriteJSON(a.Stdout, plan)
			}
			return plan.WriteText(a.Stdout, a.OutputStyle())
		}),
	}
	lookingFlags(a, command, &l)
	Flags(command, &l.Cluster)
	l.podsFlag(command)
	app.Choose(command, &output, "output", "o", "format of the plan: `text|json`", "text", "json")
	return command
}
