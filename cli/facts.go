package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/verdict"
)

// sheet is what rules read of one subject, as the JSON of the command has it.
type sheet struct {
	Object  verdict.Object `json:"object"`
	Subject facts.Subject  `json:"subject"`
	// Rules are those that judge such a subject, with their severities.
	Rules map[string]verdict.Severity `json:"rules"`
	// Input is what they see as input: the facts, and the whole object beside them.
	Input map[string]any `json:"input"`
}

func factsCommand(a *app.App) *cobra.Command {
	var output string
	var asWritten bool
	command := &cobra.Command{
		Use:   "facts FILE|DIR|-...",
		Short: "Print what the rules read of manifests",
		Long: `Facts prints what rules know of each Kafka or ZooKeeper process and of what surrounds it,
as it would be once admitted. docs/facts.md says what each fact means.

In JSON each subject has an input, which is what a rule sees, so that OPA and conftest
can run rules over it.`,
		Example: `  # Why does a rule find something, or nothing?
  sluice facts kafka.yaml

  # Sluice's rules without Sluice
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
	a.PolicyFlag(command)
	a.CompleteFlag(command)
	command.Flags().BoolVar(&asWritten, "as-written", false, "look at the manifests as they are, without Sluice's changes")
	app.Choose(command, &output, "output", "o", "format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func printFacts(ctx context.Context, a *app.App, arguments []string, asWritten, asJSON bool) error {
	inputs := a.Inputs(arguments)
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

// sheetOf makes what rules see of one subject.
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

// printSheet writes the facts of a subject for people, each with its place.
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

// quoted shows a text as one, so that an empty one can be seen.
func quoted(value any) any {
	if text, ok := value.(string); ok {
		return fmt.Sprintf("%q", text)
	}
	return value
}
