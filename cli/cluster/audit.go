package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/verdict"
)

func auditCommand(a *app.App) *cobra.Command {
	var l ConnectionFlags
	var contexts []string
	var output, failOn string
	command := &cobra.Command{
		Use:   "audit",
		Short: "Judge the Kafka and ZooKeeper pods that run in a cluster",
		Long: `Audit looks at what runs in a cluster and judges it by the same rules as check: pods
that should have a sidecar and have none, pods that were created while the webhook was
away or that its configuration leaves out, other webhooks that may undo what it did, the
sum of all time-outs, and Istio's version and mode for each namespace. It tells who speaks to
Kafka and ZooKeeper, as whom, and who does not come through; -o dot draws that with Graphviz.

With mesh identity it lists each broker's identity listeners, its plugin version, and whether
its proxy holds the current secret. Blocked clients, crashing servers and workloads whose
next pod would be denied are errors.

Audit writes nothing. It needs permission to list pods, namespaces, webhook configurations
and, where istiod runs, Deployments and ConfigMaps, and to get Sluice's settings and the
ConfigMaps that pods name. It also lists StatefulSets, Deployments and DaemonSets and gets
the metadata of the Secret sluice-identity; without these permissions it reports "unknown".
As kubectl-sluice on $PATH the program is a plugin: kubectl sluice audit.`,
		Example: `  # What is wrong in the cluster of the current kubeconfig
  sluice audit

  # A page for the people who run Kafka in two namespaces
  sluice audit -n streams -n events -o html > audit.html

  # Two clusters on one page
  sluice audit --kube-context east --kube-context west -o html > audit.html`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(ctx context.Context, _ []string) error {
			reports, failed := auditAll(ctx, a, l, contexts)
			if len(reports) > 0 {
				if err := writeAudit(a, reports, len(contexts) > 1, output); err != nil {
					return err
				}
			}
			if failed != nil {
				return failed
			}
			for _, report := range reports {
				if worst, ok := report.Worst(); ok && failOn != app.Never && worst.AtLeast(verdict.Severity(failOn)) {
					return app.Exit(app.ExitFindings, nil)
				}
			}
			return nil
		}),
	}
	lookingFlags(a, command, &l)
	clustersFlags(command, &l.Cluster, &contexts)
	l.podsFlag(command)
	app.Choose(command, &output, "output", "o", "format of the report: `text|json|html|dot`", "text", "json", "html", "dot")
	severities := []string{string(verdict.Error), string(verdict.Warning), string(verdict.Info), app.Never}
	app.Choose(command, &failOn, "fail-on", "", "least severity that makes the exit code 1: `error|warning|info|never`", severities...)
	return command
}

// auditAll looks at one cluster after the other. One that does not answer is left out, and said.
func auditAll(ctx context.Context, a *app.App, l ConnectionFlags, contexts []string) (reports []*audit.Report, failed error) {
	if len(contexts) == 0 {
		contexts = []string{""}
	}
	for _, name := range contexts {
		l.Cluster.Context = name
		cluster, settings, err := l.Look(ctx, a)
		var report *audit.Report
		if err == nil {
			report, err = audit.Audit(ctx, cluster, settings)
		}
		switch {
		case err == nil:
			report.Context = name
			reports = append(reports, report)
		case len(contexts) > 1:
			failed = errors.Join(failed, fmt.Errorf("cluster of the context %s: %w", name, err))
		default:
			failed = err
		}
	}
	return reports, failed
}

// writeAudit writes reports. JSON of one cluster is an object, that of several an array.
func writeAudit(a *app.App, reports []*audit.Report, several bool, output string) error {
	switch output {
	case "json":
		if several {
			return app.WriteJSON(a.Stdout, reports)
		}
		return app.WriteJSON(a.Stdout, reports[0])
	case "html":
		return audit.WriteHTML(a.Stdout, reports...)
	case "dot":
		return audit.WriteDOT(a.Stdout, reports...)
	}
	for i, report := range reports {
		if i > 0 {
			_, _ = fmt.Fprintln(a.Stdout)
		}
		if err := report.WriteText(a.Stdout, a.OutputStyle()); err != nil {
			return err
		}
	}
	return nil
}
