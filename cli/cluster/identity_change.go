package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/ops/identitychange"
	"github.com/sluice-dev/sluice/internal/ops/live"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/surroundings"
)

const identityChangeHelp = `

Nothing changes without your consent: answer the prompt, or pass --yes. If the
restarts would roll out a pod template that was held back, --yes also needs
--apply-template. Pods restart one at a time, as with sluice restart. If the
command is interrupted, run it again to resume. CLUSTER is the NAME or
NAMESPACE/NAME of a StatefulSet of brokers, and includes all nodes with the same
quorum.

Exit codes:
  0  the result is verified, or a dry run found no obstacle
  1  no consent, or a step or the verification failed; a dry run only needs
     consent to a held-back template
  2  invalid usage, or the preflight failed and nothing was changed`

func identityEnable(a *app.App) *cobra.Command {
	return identityChange(a, identitychange.Enable, &cobra.Command{
		Use:   "enable [CLUSTER]",
		Short: "Migrate a running Kafka cluster to mesh identity",
		Long: `Create the Secret, take all brokers and controllers through the phases moving
and moved, and verify the result. A preflight first lists the clients that would
be locked out, the steps that widen anonymous access, and what it could not
determine. See docs/identity-migration.md.`,
		Example: `  # Show the preflight and the steps
  sluice identity enable -n kafka --dry-run

  # Migrate one of several clusters, without a prompt
  sluice identity enable kafka/orders --yes`,
	})
}

func identityDisable(a *app.App) *cobra.Command {
	return identityChange(a, identitychange.Disable, &cobra.Command{
		Use:   "disable [CLUSTER]",
		Short: "Roll a running Kafka cluster back from mesh identity",
		Long: `Take all brokers and controllers through the phases moving and plaintext, turn
mesh identity off, and verify the result. Clients become User:ANONYMOUS. A
preflight first lists the clients that would be locked out, the steps that widen
anonymous access, and what it could not determine.

If the nodes would deny each other as User:ANONYMOUS, the cluster stays in phase
plaintext, where that is a super user. See docs/identity-migration.md.`,
		Example: `  # Show the preflight and the steps
  sluice identity disable -n kafka --dry-run`,
	})
}

func identityRotate(a *app.App) *cobra.Command {
	return identityChange(a, identitychange.Rotate, &cobra.Command{
		Use:   "rotate [CLUSTER]",
		Short: "Rotate the secret between brokers and their sidecars",
		Long: `Give the Secret sluice-identity a new value, restart the brokers and controllers
so that their sidecars use it, remove the old value, and verify the result.
Clients are not affected. If an earlier rotation is unfinished, the command
finishes it and generates no new value.`,
		Example: `  # Rotate without a prompt, as in a scheduled job
  sluice identity rotate -n kafka --yes`,
	})
}

// identityFlags holds the flags that enable, disable and rotate share.
type identityFlags struct {
	connection         ConnectionFlags
	restart            restartFlags
	cluster, namespace string
	yes                bool
}

func identityChange(a *app.App, preflight func(context.Context, *identitychange.Target) (*identitychange.Plan, error), command *cobra.Command) *cobra.Command {
	var f identityFlags
	command.Long += identityChangeHelp
	command.Args, command.ValidArgsFunction = cobra.MaximumNArgs(1), cobra.NoFileCompletions
	command.RunE = app.Running(func(ctx context.Context, arguments []string) error {
		if err := f.restart.validate(); err != nil {
			return err
		}
		target, err := f.target(ctx, a, arguments)
		if err != nil {
			return err
		}
		plan, err := preflight(ctx, target)
		if err != nil {
			return fmt.Errorf("preflight failed, and nothing was changed: %w", err)
		}
		if f.restart.applyTemplate {
			plan.Templates.Accept()
		}
		if f.restart.printsJSON() {
			err = app.WriteJSON(a.Stdout, plan)
		} else {
			err = plan.Write(a.Stdout)
		}
		if err != nil {
			return err
		}
		if err := f.carryOut(ctx, a, plan); err != nil {
			return app.Exit(app.ExitFindings, err)
		}
		return nil
	})
	installationFlags(a, command, &f.connection)
	Flags(command, &f.connection.Cluster)
	f.restart.add(command)
	flags := command.Flags()
	flags.StringVar(&f.cluster, "cluster", "", "`NAME` or NAMESPACE/NAME of the Kafka cluster; the same as CLUSTER")
	flags.StringVarP(&f.namespace, "namespace", "n", "", "`NAMESPACE` of the Kafka cluster")
	flags.BoolVarP(&f.yes, "yes", "y", false, "accept what the preflight lists, except held-back templates, without a prompt")
	return command
}

// carryOut runs a plan if the user consents. --yes does not cover templates, because a scheduled
// rotation passes it, and must not upgrade Kafka.
func (f *identityFlags) carryOut(ctx context.Context, a *app.App, plan *identitychange.Plan) error {
	refusal := plan.Templates.Refusal()
	if f.restart.dryRun.Enabled() || refusal != nil && !canAsk(a) {
		return refusal
	}
	if plan.Changes() && !f.yes {
		if err := askConsent(ctx, a); err != nil {
			return err
		}
		plan.Templates.Accept()
	}
	return plan.Run(ctx)
}

// target finds the Kafka cluster that the user means.
func (f *identityFlags) target(ctx context.Context, a *app.App, arguments []string) (*identitychange.Target, error) {
	if len(arguments) > 0 && f.cluster != "" {
		return nil, errors.New("specify either CLUSTER or --cluster, not both")
	}
	name := cmp.Or(append(slices.Clip(arguments), f.cluster)...)
	if name != "" && f.namespace != "" && !strings.Contains(name, "/") {
		name = f.namespace + "/" + name
	}
	security, err := f.restart.security(a)
	if err != nil {
		return nil, err
	}
	state, settings, err := f.connection.Look(ctx, a)
	if err != nil {
		return nil, err
	}
	config, err := login(ctx, f.connection.Cluster)
	if err != nil {
		return nil, err
	}
	chosen, err := live.Choose(ctx, config, settings, live.Choice{Name: name, Namespace: f.namespace})
	if err != nil {
		return nil, err
	}
	if f.namespace != "" && chosen.Namespace != f.namespace {
		return nil, fmt.Errorf("--namespace: Kafka cluster %s is not in namespace %s", chosen, f.namespace)
	}
	if pod := chosen.Pods[0].Workload; pod.MadeBy() != nil {
		return nil, identitychange.OperatorError(chosen.String(), pod)
	}
	target := &identitychange.Target{
		Namespace: chosen.Namespace, Names: chosen.Names, State: surroundings.WithSettings(state, settings.Mesh), Settings: settings, Out: a.Stdout,
		Brokers: &liveBrokers{config, settings, chosen.String(), security, f.restart.listener},
		Network: func(ctx context.Context) (*graph.Network, error) { return state.Network(ctx, settings) },
	}
	if target.Restarter, err = f.restart.restarter(a, config, settings, f.restart.refuseModeChange(a, state, settings)); err != nil {
		return nil, err
	}
	bounded := rest.CopyConfig(config)
	// The dry runs would repeat each admission warning about the pods many times.
	bounded.Timeout, bounded.WarningHandler = 3*kube.RequestTimeout, rest.NoWarnings{}
	target.Client, err = kube.NewClient(bounded)
	return target, err
}
