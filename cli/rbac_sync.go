package cli

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/acl/rbacsync"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/cli/app"
)

func rbacSyncCommand(a *app.App) *cobra.Command {
	var options rbacsync.Options
	var file, format, level string
	command := &cobra.Command{
		Use:   "rbac-sync --config FILE",
		Short: "Run the controller that turns Roles into Kafka ACLs",
		Long: `Run the controller that reconciles Roles and RoleBindings into Kafka's own ACLs.
The chart runs it if rbacSync.enabled is true, and writes its config file from
the values under rbacSync. See docs/roles.md.

Replicas elect a leader through a Lease. /healthz, /readyz and /metrics use
plain HTTP.`,
		Example: `  # Install the controller alongside the webhook
  sluice install --set rbacSync.enabled=true

  # Run in a pod that has its namespace in $POD_NAMESPACE
  sluice rbac-sync --config /config/config.yaml`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(ctx context.Context, _ []string) error {
			if file == "" || options.Namespace == "" {
				return errors.New("set --config, and --namespace or $POD_NAMESPACE")
			}
			read, err := a.Read(ctx, &app.Input{Name: file})
			if err != nil {
				return err
			}
			if options.Config, err = rolesconfig.Parse(read.Data); err != nil {
				return fmt.Errorf("%s: %w", file, err)
			}
			options.Logger, options.Output = logger(a, format, level), a.Stdout
			return rbacsync.Run(ctx, &options)
		}),
	}
	flags := command.Flags()
	flags.StringVar(&file, "config", "", "`FILE` that lists the Kafka clusters")
	flags.StringVar(&options.Namespace, "namespace", os.Getenv("POD_NAMESPACE"), "`NAMESPACE` of the controller and its Lease (default $POD_NAMESPACE)")
	flags.StringVar(&options.Name, "name", "sluice-rbac-sync", "`NAME` of the Lease")
	flags.StringVar(&options.Account, "service-account", "", "`NAME` of the controller's service account, used to check how the brokers name principals")
	flags.StringVar(&options.MetricsListen, "metrics", ":8080", "`ADDRESS` for /metrics; empty to disable")
	flags.StringVar(&options.HealthListen, "health", ":8081", "`ADDRESS` for /healthz and /readyz; empty to disable")
	app.Choose(command, &format, "log-format", "", "log format: `json|text`", "json", "text")
	app.Choose(command, &level, "log-level", "", "minimum log level: `debug|info|warn|error`", "info", "debug", "warn", "error")
	_ = command.MarkFlagFilename("config", "yaml")
	cluster.Flags(command, &options.Kubernetes)
	return command
}
