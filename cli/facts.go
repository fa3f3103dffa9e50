package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/verdict"
)

// sheet is the JSON output for one subject.
type sheet struct {
	Object  verdict.Object `json:"object"`
	Subject facts.Subject  `json:"subject"`
	// Rules maps the rules that apply to this kind of subject to their severities.
	Rules map[string]verdict.Severity `json:"rules"`
	// Input is the rules' input document: the facts and the whole object.
	Input map[string]any `json:"input"`
}

func factsCommand(a *app.App) *cobra.Command {
	var output string
	var asWritten bool
	command := &cobra.Command{
		Use:   "facts FILE|DIR|-...",
		Short: "Print the facts that rules evaluate",
		Long: `Print the facts that rules evaluate for each Kafka or ZooKeeper process and its
related objects, after the webhook's changes. See docs/facts.md for the meaning
of each fact.

In JSON output, the "input" field of each subject is the document that a rule
receives, so you can run the rules with OPA or conftest.`,
		Example: `  # See why a rule does or does not report a finding
  sluice facts kafka.yaml

  # Run Sluice's rules with OPA or conftest
  sluice facts -o json kafka.yaml > facts.json
  opa eval -d policies/rules -i facts.json data.main.findings
  conftest test -p policies/rules facts.json`,
		Args:              app.AtLeastOneFile,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			a.Judges = true
			return printFacts(ctx, a, arguments, asWritten, output == "json")
		}),
	}
	a.ReviewFlags(command)
	a.KustomizeFlag(command)
	a.EnvironmentFlags(command)
	a.PolicyFlag(command)
	a.CompleteFlag(command)
	command.Flags().BoolVar(&asWritten, "as-written", false, "use the manifests as written, without the webhook's changes")
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func printFacts(ctx context.Context, a *app.App, arguments []string, asWritten, asJSON bool) error {
	deployment, err := a.Deployment(ctx, arguments)
	if err != nil {
		return err
	}
	inputs := deployment.Inputs
	review, problems, err := a.Prepare(ctx, inputs)
	if err != nil {
		return err
	}
	review.Request.Namespace = a.Namespace
	review.Request.SkipMutators, review.Request.Facts = asWritten, true
	outcome := app.Tally{App: a}
	outcome.Count(problems)
	list := app.Array{To: a.Stdout, Opening: "[", Closing: "]\n"}
	err = review.Run(ctx, inputs, func(result *app.ReviewedInput) error {
		outcome.Take(result)
		for i := range result.Sheets {
			if !asJSON {
				if err := printSheet(a, &result.Sheets[i]); err != nil {
					return err
				}
			} else if err := list.Add(sheetOf(a, &result.Sheets[i].Sheet)); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && asJSON {
		err = list.End()
	}
	if err != nil {
		return err
	}
	return outcome.Exit()
}

// sheetOf builds the JSON output for one subject.
func sheetOf(a *app.App, from *facts.Sheet) sheet {
	made := sheet{Object: from.Object, Subject: from.Subject, Rules: map[string]verdict.Severity{}, Input: map[string]any{}}
	for _, id := range a.RuleNames() {
		if rule := a.PageOf(id); slices.Contains(rule.Subjects, from.Subject) {
			made.Rules[id] = rule.Severity
		}
	}
	for _, fact := range from.Facts {
		made.Input[fact.Name] = fact.Value
	}
	made.Input["object"] = json.RawMessage(from.Root.AppendJSON(nil))
	return made
}

// printSheet prints a subject's facts as text, each with its source position.
func printSheet(a *app.App, from *app.SubjectFacts) error {
	if _, err := fmt.Fprintf(a.Stdout, "%s, %s\n", from.Object, from.Subject); err != nil {
		return err
	}
	table := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	for i := range from.Facts {
		fact := &from.Facts[i]
		fmt.Fprintf(table, "  %s\t%v\t%s\n", fact.Name, quoted(fact.Value), fact.Place.Position(cmp.Or(fact.In.Document, from.Document)))
	}
	return table.Flush()
}

// quoted quotes strings so that an empty one is visible. Other values are returned unchanged.
func quoted(value any) any {
	if text, ok := value.(string); ok {
		return fmt.Sprintf("%q", text)
	}
	return value
}
