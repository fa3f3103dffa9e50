package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/ops/restart"
	"github.com/sluice-dev/sluice/internal/webhook"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// restartFlags holds the flags of the commands that restart pods.
type restartFlags struct {
	dryRun                  kube.DryRun
	applyTemplate           bool
	output                  string
	allowDowntime           restart.Downtime
	timeout                 time.Duration
	commandConfig, listener string
	command                 *cobra.Command
}

func (f *restartFlags) add(command *cobra.Command) {
	f.command = command
	flags := command.Flags()
	f.dryRun.AddTo(flags, "print the steps, and change nothing; each `MODE`, client or server, reads the cluster")
	flags.VarPF(&f.allowDowntime, "allow-downtime", "",
		"accept an outage that waiting cannot avoid, as with a single replica; --allow-downtime=TOPIC,... accepts it only for these topics").NoOptDefVal = "true"
	flags.BoolVar(&f.applyTemplate, "apply-template", false, "accept that the new pods get a template that OnDelete or a partition held back")
	app.Choose(command, &f.output, "output", "o", "output format of --dry-run: `text|json`", "text", "json")
	flags.DurationVar(&f.timeout, "timeout", 15*time.Minute, "how long to wait at each step, such as for a broker to catch up")
	flags.StringVar(&f.commandConfig, "command-config", "", "`FILE` with Kafka client properties for TLS and SASL")
	_ = command.MarkFlagFilename("command-config")
	flags.StringVar(&f.listener, "listener", "", "`NAME` or port of the brokers' listener to use (default: the first that fits)")
}

func (f *restartFlags) validate() error {
	switch {
	case f.timeout <= 0:
		return errors.New("--timeout must be positive, such as 15m")
	case f.printsJSON() && !f.dryRun.Enabled():
		return errors.New("--output json describes a dry run; add --dry-run")
	default:
		return nil
	}
}

func (f *restartFlags) printsJSON() bool { return f.output == "json" }

// security returns the TLS and SASL options of --command-config.
func (f *restartFlags) security(*app.App) (options kafka.Options, err error) {
	if f.commandConfig != "" {
		if options, err = kafka.ReadCommandConfig(f.commandConfig); err != nil {
			return options, fmt.Errorf("--command-config: %w", err)
		}
	}
	return options, nil
}

// restarter returns a Restarter with the flags' options. refusal may be nil.
func (f *restartFlags) restarter(a *app.App, config *rest.Config, s settings.Settings, refusal func(context.Context, verdict.Object) error) (*restart.Restarter, error) {
	security, err := f.security(a)
	if err != nil {
		return nil, err
	}
	var progress io.Writer = a.Stdout
	if f.printsJSON() {
		progress = io.Discard
	}
	configuration, _ := f.command.Flags().GetString("mutating-configuration")
	return restart.New(restart.Options{
		Config: config, Recogniser: workload.By(s.Catalogue()), Security: security, Listener: f.listener,
		AllowDowntime: f.allowDowntime, Timeout: f.timeout, Progress: progress, Refusal: refusal,
		Admission: func(ctx context.Context) string {
			return audit.WebhookNotReady(ctx, config, cmp.Or(configuration, webhook.MutatingName))
		},
	}), nil
}

// refuseModeChange returns a restart.Options.Refusal for a command that makes no plan of its own.
func (f *restartFlags) refuseModeChange(a *app.App, cluster *audit.Cluster, s settings.Settings) func(context.Context, verdict.Object) error {
	var plan *audit.Plan
	return func(ctx context.Context, workload verdict.Object) error {
		if plan == nil {
			var err error
			if plan, err = audit.MakePlan(ctx, cluster, s); apierrors.IsForbidden(err) {
				// These commands do not need the permissions of sluice plan for anything else.
				plan = &audit.Plan{}
				a.Warn(fmt.Errorf("it is unknown whether the restart adds or removes sidecars; ask an administrator to run sluice plan: %w", err))
			} else if err != nil {
				return err
			}
		}
		// The command is about to change what the other codes depend on.
		if one := blockedIn(plan, workload); one != nil && (one.Code == restart.CutsOffPeers || restart.Acceptable(one.Code) && !f.allowDowntime.AllowsAll()) {
			return blockedError(one)
		}
		return nil
	}
}

// stoppedExit gives a restart that stopped for safety the exit code of a negative result.
func stoppedExit(err error) error {
	if _, stopped := errors.AsType[*restart.StoppedError](err); stopped {
		return app.Exit(app.ExitFindings, err)
	}
	return err
}
