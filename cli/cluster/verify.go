package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/internal/install"
	"github.com/sluice-dev/sluice/webhook"
)

func verifyCommand(a *app.App) *cobra.Command {
	var cluster webhook.Cluster
	var namespace, configuration string
	var wait time.Duration
	command := &cobra.Command{
		Use:   "verify",
		Short: "Ask a cluster whether the webhook answers",
		Long: `Verify asks the API server for a ZooKeeper pod, in a dry run that creates nothing, and
says what the webhook did with it. It exits with 1 if the webhook did not see the pod, or
does not use the settings that are written for it, because they are wrong. With --wait it
also waits until an upgrade has replaced all servers. Where Sluice is installed without
servers, its policy has to have changed the pod.`,
		Example: `  # In the namespace that is to have Kafka
  sluice verify --namespace kafka

  # Right after the installation
  sluice verify --wait 60s`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(ctx context.Context, _ []string) error {
			begin := time.Now()
			verified, err := install.Verify(ctx, cluster, namespace, wait)
			if err != nil {
				return app.Exit(app.ExitFindings, errors.Join(err, failingServers(ctx, cluster, configuration)))
			}
			old, replaced := oldServers(ctx, cluster, configuration, wait-time.Since(begin))
			if replaced { // what the first answer said may be of before
				if verified, err = install.Verify(ctx, cluster, namespace, wait-time.Since(begin)); err != nil {
					return app.Exit(app.ExitFindings, err)
				}
			}
			if err := showVerified(a, namespace, &verified); err != nil {
				return err
			}
			if old != "" && wait > 0 {
				return app.Exit(app.ExitFindings, errors.Join(errors.New(old), failingServers(ctx, cluster, configuration)))
			} else if old != "" {
				a.Warn(errors.New(old))
			}
			return verifySettings(ctx, a, cluster, configuration)
		}),
	}
	flags := command.Flags()
	flags.StringVarP(&namespace, "namespace", "n", "default", "`NAMESPACE` of the pod; one that is not excluded")
	flags.DurationVar(&wait, "wait", 0, "how long to try again while nobody answers, or old servers do")
	flags.StringVar(&configuration, "mutating-configuration", webhook.MutatingName, "`NAME` of Sluice's MutatingWebhookConfiguration, which leads to its settings")
	Flags(command, &cluster)
	return command
}

func showVerified(a *app.App, namespace string, verified *install.Verified) error {
	said := "Sluice sees the pods of namespace " + namespace
	if verified.ByPolicy != "" {
		said = "Sluice has no servers here, and its policy changes the pods of namespace " + namespace
	}
	_, err := fmt.Fprintf(a.Stdout, "%s %s.\n", a.OutputStyle().Good("ok:"), said)
	for code := range strings.SplitSeq(verified.Summary+verified.ByPolicy, ",") {
		if err == nil && code != "" {
			_, err = fmt.Fprintln(a.Stdout, "  "+code)
		}
	}
	for _, warning := range verified.Warnings {
		if err == nil {
			_, err = fmt.Fprintln(a.Stdout, "  "+warning)
		}
	}
	return err
}

// oldServers says whether servers from before an upgrade answer, and whether they were replaced
// while it waited. Who may create pods need not be allowed to see the servers.
func oldServers(ctx context.Context, cluster webhook.Cluster, configuration string, wait time.Duration) (old string, replaced bool) {
	config, err := cluster.Config()
	if err == nil {
		old, replaced, err = audit.OldServers(ctx, config, configuration, wait)
	}
	return old, replaced && err == nil && old == ""
}

// failingServers says why servers do not run, if that can be seen.
func failingServers(ctx context.Context, cluster webhook.Cluster, configuration string) error {
	config, err := cluster.Config()
	if err != nil {
		return err
	}
	failing, err := audit.FailingServers(ctx, config, configuration)
	if err != nil || len(failing) == 0 {
		return nil //nolint:nilerr // who may create pods need not be allowed to see the servers
	}
	return errors.New(strings.Join(failing, "\n"))
}

// verifySettings says whether the servers use the settings that are written for them.
func verifySettings(ctx context.Context, a *app.App, cluster webhook.Cluster, configuration string) error {
	config, err := cluster.Config()
	if err != nil {
		return err
	}
	wrong, err := audit.WrongSettings(ctx, config, configuration)
	if err != nil {
		// Who may create pods need not be allowed to see how Sluice is installed.
		_, err = fmt.Fprintf(a.Stdout, "  The settings of its servers were not looked at: %v.\n", err)
		return err
	}
	if len(wrong) > 0 {
		return app.Exit(app.ExitFindings, fmt.Errorf("the servers do not use the settings that are written, but the last ones that were right:\n  %s", strings.Join(wrong, "\n  ")))
	}
	return nil
}
