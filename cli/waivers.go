package cli

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/waivers"
)

// listed is a waiver as the JSON of the command has it.
type listed struct {
	waivers.Waiver
	// State is holds, idle (it hides nothing), expired, refused or malformed.
	State string `json:"state"`
	// Problem says what is wrong with one that is refused, expired or malformed.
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
		Short: "List who has waived which rule, until when, and what that hides",
		Long: `Waivers lists the waivers in manifests, by the annotation sluice.dev/waive of an object
or of its pod, and those of the settings. Of each it says what it hides, or would hide:

  holds      the findings below it are hidden
  idle       there is nothing for it to hide: remove it
  expired    its last day is over, and the findings count
  refused    the rule cannot be waived, and the findings count
  malformed  it is not whole, and hides nothing

Exit code: 0 all hold or are idle; 1 some are expired, refused or malformed; 2 wrong
usage, or input that could not be read.`,
		Example: `  # What is hidden in these manifests
  sluice waivers manifests/

  # With those of the settings, for a program
  sluice waivers --settings settings.yaml -o json manifests/`,
		Args:              app.AtLeastOneFile,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			return listWaivers(ctx, a, arguments, output == "json")
		}),
	}
	a.ReviewFlags(command)
	a.PolicyFlag(command)
	a.CompleteFlag(command)
	app.Choose(command, &output, "output", "o", "format: `text|json`", "text", "json")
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
	var all []listed
	used := map[waivers.Waiver]bool{}
	if err := review.Run(ctx, inputs, func(result *app.ReviewedInput) error {
		outcome.Take(result)
		for _, one := range result.Waivers {
			// Those of the settings are looked at with every object.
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

func listing(a *app.App, one app.AppliedWaiver, now time.Time) listed {
	l := listed{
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

func writeWaivers(a *app.App, all []listed, asJSON bool) error {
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

// place says where a waiver is written, and for what.
func place(l *listed) string {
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
