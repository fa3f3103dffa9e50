package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/ops/install"
	"github.com/sluice-dev/sluice/internal/webhook"
)

// defaultWait is how long a bare --wait waits without --timeout, as in Helm.
const defaultWait = 5 * time.Minute

// waitFlag is install's --wait. It takes a duration, as in verify, or nothing, as in Helm.
type waitFlag struct {
	duration time.Duration
	bare     bool
}

// Set implements pflag.Value.
func (w *waitFlag) Set(text string) error {
	if on, err := strconv.ParseBool(text); err == nil && text != "1" { // 1 is a duration without its unit
		*w = waitFlag{bare: on}
		return nil
	}
	duration, err := time.ParseDuration(text)
	if err != nil || duration < 0 {
		return errors.New("expected a duration, such as 2m")
	}
	*w = waitFlag{duration: duration}
	return nil
}

// String implements pflag.Value.
func (w *waitFlag) String() string {
	if w.duration > 0 {
		return w.duration.String()
	}
	return strconv.FormatBool(w.bare)
}

// Type implements pflag.Value.
func (*waitFlag) Type() string { return "bool" }

// takeArgument validates the command's arguments. pflag leaves the 2m of --wait 2m among them,
// because the flag's value is optional.
func (w *waitFlag) takeArgument(command *cobra.Command, arguments []string) error {
	if !w.bare || len(arguments) != 1 {
		return cobra.NoArgs(command, arguments)
	}
	if err := w.Set(arguments[0]); err != nil {
		return fmt.Errorf("--wait %s: %w", arguments[0], err)
	}
	return nil
}

// limit returns how long to wait, or 0 for not at all.
func (w *waitFlag) limit(timeout time.Duration) time.Duration {
	if w.bare {
		return cmp.Or(timeout, defaultWait)
	}
	return w.duration
}

// hasWebhook reports whether a rendered installation has webhook pods.
func hasWebhook(next charts.Installed) bool {
	return next.Image != "" && valueAt(next.Values, "replicas") != 0.0
}

// changesPods reports whether an installation with these values has the webhook or the admission policy.
func changesPods(next charts.Installed, given map[string]any) bool {
	return hasWebhook(next) || valueAt(given, "admissionPolicy.enabled") != false
}

// await waits for the installation that was just applied.
func (u *upgrade) await(ctx context.Context, next charts.Installed, given map[string]any, wait time.Duration) error {
	end := time.Now().Add(wait)
	configuration := cmp.Or(stringAt(given, "webhooks.mutatingName"), webhook.MutatingName)
	if changesPods(next, given) {
		if err := u.awaitAdmission(ctx, next, given, configuration, wait); err != nil {
			return err
		}
	}
	if valueAt(next.Values, "reviewer.enabled") != true {
		return nil
	}
	if _, err := fmt.Fprintf(u.app.Stdout, "waiting up to %s for the reviewer\n", max(time.Until(end), 0).Round(time.Second)); err != nil {
		return err
	}
	if err := u.installer.AwaitReviewer(ctx, types.NamespacedName{Namespace: u.release.Namespace, Name: next.Name}, configuration, time.Until(end)); err != nil {
		return app.Exit(app.ExitFindings, fmt.Errorf("the objects were applied, but the reviewer is not ready: %w\ncheck again with sluice verify --wait 2m", err))
	}
	_, err := fmt.Fprintf(u.app.Stdout, "%s %s.\n", u.app.OutputStyle().Good("ok:"), reviewerReady)
	return err
}

const reviewerReady = "the reviewer is ready"

// awaitAdmission waits until the webhook or the admission policy answers for a pod.
func (u *upgrade) awaitAdmission(ctx context.Context, next charts.Installed, given map[string]any, configuration string, wait time.Duration) error {
	subject := "the webhook"
	if !hasWebhook(next) {
		subject = "the admission policy"
	}
	if _, err := fmt.Fprintf(u.app.Stdout, "waiting up to %s for %s\n", max(wait, 0).Round(time.Second), subject); err != nil {
		return err
	}
	namespace, err := u.installer.Await(ctx, u.cluster, configuration, cmp.Or(stringAt(given, "test.namespace"), "default"), wait)
	if errors.Is(err, install.ErrNoNamespace) {
		u.app.Warn(err)
		return nil
	}
	if err != nil {
		return app.Exit(app.ExitFindings, fmt.Errorf("the objects were applied, but %s was not seen to answer: %w\ncheck again with sluice verify --wait 2m --namespace %s",
			subject, err, cmp.Or(namespace, "NAMESPACE")))
	}
	_, err = fmt.Fprintf(u.app.Stdout, "%s %s receives pods in namespace %s.\n", u.app.OutputStyle().Good("ok:"), subject, namespace)
	return err
}
