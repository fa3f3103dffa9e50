package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"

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
		Short: "Verify that the webhook is working",
		Long: `Create a ZooKeeper pod as a server-side dry run and report what the webhook did
with it. Nothing is stored. With --wait, also wait until an upgrade has replaced
all webhook pods. If Sluice is installed without webhook pods, its admission
policy must patch the pod instead.

The exit code is 1 if the webhook did not receive the pod, or if it is ignoring
its configured settings because they are invalid.`,
		Example: `  # Verify admission in the namespace where Kafka will run
  sluice verify --namespace kafka

  # Wait for the webhook after installing or upgrading
  sluice verify --wait 60s`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(ctx context.Context, _ []string) error {
			config, err := login(ctx, cluster)
			if err != nil {
				return app.Exit(app.ExitFindings, err)
			}
			begin := time.Now()
			verified, err := install.Verify(ctx, cluster, namespace, wait)
			if err != nil {
				return app.Exit(app.ExitFindings, errors.Join(err, failingWebhookPods(ctx, config, configuration)))
			}
			old, replaced := oldWebhookPods(ctx, config, configuration, wait-time.Since(begin))
			if replaced { // the first response may have come from an old pod
				if verified, err = install.Verify(ctx, cluster, namespace, wait-time.Since(begin)); err != nil {
					return app.Exit(app.ExitFindings, err)
				}
			}
			if err := showVerified(a, namespace, &verified); err != nil {
				return err
			}
			if old != "" && wait > 0 {
				return app.Exit(app.ExitFindings, errors.Join(errors.New(old), failingWebhookPods(ctx, config, configuration)))
			} else if old != "" {
				a.Warn(errors.New(old))
			}
			return verifySettings(ctx, a, config, configuration)
		}),
	}
	flags := command.Flags()
	flags.StringVarP(&namespace, "namespace", "n", "default", "`NAMESPACE` for the test pod; must not be excluded from the webhook")
	flags.DurationVar(&wait, "wait", 0, "how long to retry while the webhook is unavailable or old pods are still serving")
	flags.StringVar(&configuration, "mutating-configuration", webhook.MutatingName, "`NAME` of Sluice's MutatingWebhookConfiguration, used to locate its settings")
	Flags(command, &cluster)
	return command
}

func showVerified(a *app.App, namespace string, verified *install.Verified) error {
	message := "the webhook receives pods in namespace " + namespace
	if verified.ByPolicy != "" {
		message = "Sluice runs without webhook pods; its admission policy patches pods in namespace " + namespace
	}
	_, err := fmt.Fprintf(a.Stdout, "%s %s.\n", a.OutputStyle().Good("ok:"), message)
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

// oldWebhookPods returns a message if pods from before an upgrade are still serving, and reports
// whether they were replaced during the wait. Errors are ignored, because a user who can create
// pods may not be allowed to read the webhook's pods.
func oldWebhookPods(ctx context.Context, config *rest.Config, configuration string, wait time.Duration) (old string, replaced bool) {
	old, replaced, err := audit.OldServers(ctx, config, configuration, wait)
	return old, replaced && err == nil && old == ""
}

// failingWebhookPods returns an error that explains why webhook pods are not running, or nil if
// that is unknown.
func failingWebhookPods(ctx context.Context, config *rest.Config, configuration string) error {
	failing, err := audit.FailingServers(ctx, config, configuration)
	if err != nil || len(failing) == 0 {
		return nil //nolint:nilerr // the user may not be allowed to read the webhook pods
	}
	return errors.New(strings.Join(failing, "\n"))
}

// verifySettings returns an error if the webhook is not using its configured settings.
func verifySettings(ctx context.Context, a *app.App, config *rest.Config, configuration string) error {
	problems, err := audit.WrongSettings(ctx, config, configuration)
	if err != nil {
		// A user who can create pods may not be allowed to read the installation.
		_, err = fmt.Fprintf(a.Stdout, "  Could not check the webhook's settings: %v.\n", err)
		return err
	}
	if len(problems) > 0 {
		return app.Exit(app.ExitFindings, fmt.Errorf("the configured settings are invalid, so the webhook is using the last valid ones:\n  %s", strings.Join(problems, "\n  ")))
	}
	return nil
}
