package cluster

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
)

func contextCommand(a *app.App) *cobra.Command {
	command := &cobra.Command{
		Use:   "context",
		Short: "Look at what lies around objects",
		Args:  cobra.NoArgs,
	}
	command.AddCommand(contextExport(a))
	return command
}

func contextExport(a *app.App) *cobra.Command {
	var l ConnectionFlags
	command := &cobra.Command{
		Use:   "export",
		Short: "Write what reviews of files have to know of a cluster",
		Long: `Export writes, as YAML for --context, what a review of files has to know of a cluster:
the labels and annotations of its namespaces that Istio or Sluice read, the mesh
configuration, the mesh's policies, Services, PodDisruptionBudgets and LimitRanges, and the
names of service accounts. Commit it, and pull requests are judged as the cluster would.`,
		Example: `  sluice context export > context.yaml
  sluice check --context context.yaml manifests/`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(ctx context.Context, _ []string) error {
			cluster, _, err := l.Look(ctx, a)
			if err != nil {
				return err
			}
			return cluster.Export(ctx, a.Stdout)
		}),
	}
	lookingFlags(a, command, &l)
	Flags(command, &l.Cluster)
	return command
}
