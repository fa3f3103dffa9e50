package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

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

// await waits until the webhook of the installation that was just applied answers.
func (u *upgrade) await(ctx context.Context, next charts.Installed, given map[string]any, wait time.Duration) error {
	subject := "the webhook"
	if next.Image == "" {
		subject = "the admission policy"
	}
	if _, err := fmt.Fprintf(u.app.Stdout, "waiting up to %s for %s\n", max(wait, 0).Round(time.Second), subject); err != nil {
		return err
	}
	configuration := cmp.Or(stringAt(given, "webhooks.mutatingName"), webhook.MutatingName)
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
