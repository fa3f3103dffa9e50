package cli

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/waivers"
)

// waiverJSON is one item of the JSON output.
type waiverJSON struct {
	waivers.Waiver
	// State is holds, idle (suppresses nothing), expired, refused or malformed.
	State string `json:"state"`
	// Problem explains why a waiver is refused, expired or malformed.
	Problem string            `json:"problem,omitempty"`
	File    string            `json:"file"`
	Line    int               `json:"line,omitempty"`
	Object  *verdict.Object   `json:"object,omitempty"`
	Hides   []verdict.Finding `json:"hides"`
}

func waiversCommand(a *app.App) *cobra.Command {
	var output string
	command := &cobra.Command{
		Use:   "waivers FILE|DIR|-...",
		Short: "List waivers and the findings they suppress",
		Long: `List the waivers in the settings and in the sluice.dev/waive annotations of
objects and pod templates. Each waiver is shown with its state and the findings
that it suppresses or would suppress.

  holds      the listed findings are suppressed
  idle       no finding matches; the waiver can be removed
  expired    the expiry date has passed, so the findings are reported
  refused    the rule cannot be waived, so the findings are reported
  malformed  the waiver is incomplete and suppresses nothing

Exit codes:
  0  all waivers hold or are idle
  1  a waiver is expired, refused or malformed
  2  invalid usage or unreadable input`,
		Example: `  # List the waivers in the manifests
  sluice waivers manifests/

  # Include the waivers in the settings, as JSON
  sluice waivers --settings settings.yaml -o json manifests/`,
		Args:              app.AtLeastOneFile,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			return listWaivers(ctx, a, arguments, output == "json")
		}),
	}
	a.ReviewFlags(command)
	a.KustomizeFlag(command)
	a.PolicyFlag(command)
	a.CompleteFlag(command)
	app.Choose(command, &output, "output", "o", "output format: `text|json`", "text", "json")
	return command
}

func listWaivers(ctx context.Context, a *app.App, arguments []string, asJSON bool) error {
	inputs := a.Inputs(arguments)
	review, problems, err := a.Prepare(ctx, inputs)
	if err != nil {
		return err
	}
	review.Request.Namespace = a.Namespace
	outcome, now := app.Tally{App: a}, time.Now()
	outcome.Count(problems)
	var all []waiverJSON
	used := map[waivers.Waiver]bool{}
	if err := review.Run(ctx, inputs, func(result *app.ReviewedInput) error {
		outcome.Take(result)
		for _, one := range result.Waivers {
			// Waivers from the settings are evaluated for every object; list only the matches.
			if one.BySettings && len(one.Hides) == 0 {
				continue
			}
			used[one.Waiver] = used[one.Waiver] || one.BySettings
			all = append(all, listing(a, one, now))
		}
		return nil
	}); err != nil {
		return err
	}
	for _, waiver := range review.Settings.Waivers {
		if !used[waiver] {
			idle := app.AppliedWaiver{Waived: &pipeline.Waived{Waiver: waiver, BySettings: true}}
			all = append(all, listing(a, idle, now))
		}
	}
	for i := range all {
		outcome.Failed = outcome.Failed || all[i].State != "holds" && all[i].State != "idle"
	}
	if err := writeWaivers(a, all, asJSON); err != nil {
		return err
	}
	return outcome.Exit()
}

func listing(a *app.App, one app.AppliedWaiver, now time.Time) waiverJSON {
	l := waiverJSON{
		Waiver: one.Waiver, State: one.State(now), Problem: one.Why, File: one.Location.File, Line: one.Location.Line,
		Hides: append([]verdict.Finding{}, one.Hides...),
	}
	if one.BySettings {
		l.File = a.SettingsFile
	}
	if one.Object != (verdict.Object{}) {
		l.Object = &one.Object
	}
	return l
}

func writeWaivers(a *app.App, all []waiverJSON, asJSON bool) error {
	if asJSON {
		list := app.Array{To: a.Stdout, Opening: "[", Closing: "]\n"}
		for i := range all {
			if err := list.Add(all[i]); err != nil {
				return err
			}
		}
		return list.End()
	}
	if len(all) == 0 {
		_, err := fmt.Fprintln(a.Stdout, "no waivers")
		return err
	}
	var out bytes.Buffer
	for i := range all {
		fmt.Fprintf(&out, "%s: %s", place(&all[i]), all[i].State)
		if all[i].Rule != "" {
			fmt.Fprintf(&out, ", %s until %s", all[i].Rule, all[i].Expires)
		}
		out.WriteByte('\n')
		for _, line := range []string{all[i].Reason, all[i].Problem} {
			if line != "" {
				fmt.Fprintf(&out, "    %s\n", line)
			}
		}
		for _, finding := range all[i].Hides {
			fmt.Fprintf(&out, "    %s: %s (%s)\n", finding.Severity, finding.Message, finding.Path)
		}
	}
	_, err := out.WriteTo(a.Stdout)
	return err
}

// place formats the position of a waiver and the object it applies to.
func place(l *waiverJSON) string {
	at := l.File
	if l.Line > 0 {
		at = fmt.Sprintf("%s:%d", at, l.Line)
	}
	if l.Object != nil {
		at += ", " + l.Object.String()
	}
	if l.Container != "" {
		at += ", container " + l.Container
	}
	return at
}
