package cluster

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/internal/identitychange"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/live"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

const identityChangeHelp = `

Nothing changes without your consent: answer the prompt, or pass --yes. Pods
restart one at a time, as with sluice restart. If the command is interrupted,
run it again to resume. CLUSTER is the NAME or NAMESPACE/NAME of a StatefulSet
of brokers, and includes all nodes with the same quorum.

Exit codes:
  0  the result is verified, or a dry run found no obstacle
  1  no consent, or a step or the verification failed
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
		target, err := f.target(ctx, a, arguments)
		if err != nil {
			return err
		}
		plan, err := preflight(ctx, target)
		if err != nil {
			return fmt.Errorf("preflight failed, and nothing was changed: %w", err)
		}
		if err := plan.Write(a.Stdout); err != nil || f.restart.dryRun {
			return err
		}
		if plan.Changes() && !f.yes {
			err = askConsent(ctx, a)
		}
		if err == nil {
			err = plan.Run(ctx)
		}
		if err != nil {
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
	flags.BoolVarP(&f.yes, "yes", "y", false, "accept everything that the preflight lists, without a prompt")
	return command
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
	recogniser := workload.By(settings.Catalogue())
	chosen, err := live.Choose(ctx, config, recogniser, live.Choice{Name: name, Namespace: f.namespace})
	if err != nil {
		return nil, err
	}
	if f.namespace != "" && chosen.Namespace != f.namespace {
		return nil, fmt.Errorf("--namespace: Kafka cluster %s is not in namespace %s", chosen, f.namespace)
	}
	if pod := chosen.Brokers[0].Workload; pod.MadeBy() != nil {
		return nil, identitychange.OperatorError(chosen.String(), pod)
	}
	target := &identitychange.Target{
		Namespace: chosen.Namespace, Names: chosen.Names, State: surroundings.WithSettings(state, settings.Mesh), Settings: settings, Out: a.Stdout,
		Brokers: &liveBrokers{config, recogniser, chosen.String(), security, f.restart.listener},
		Network: func(ctx context.Context) (*pipeline.Network, error) { return state.Network(ctx, settings) },
	}
	if target.Restarter, err = f.restart.restarter(a, config, settings); err != nil {
		return nil, err
	}
	bounded := rest.CopyConfig(config)
	// The dry runs would repeat each admission warning about the pods many times.
	bounded.Timeout, bounded.WarningHandler = 3*kube.RequestTimeout, rest.NoWarnings{}
	target.Client, err = kube.NewClient(bounded)
	return target, err
}

// askConsent prompts on a terminal. Piped input is not consent: it was written before the preflight.
func askConsent(ctx context.Context, a *app.App) error {
	if file, ok := a.Stdin.(*os.File); !ok || !isatty.IsTerminal(file.Fd()) {
		return errors.New("nothing was changed; to accept the above and go on, pass --yes")
	}
	if _, err := fmt.Fprint(a.Stderr, "\nAccept the above and go on? [y/N] "); err != nil {
		return err
	}
	answers := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(a.Stdin).ReadString('\n') // an error leaves no answer, which means no
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case answer := <-answers:
		if answer != "y" && answer != "yes" {
			return errors.New("canceled; nothing was changed")
		}
		return nil
	}
}
