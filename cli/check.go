package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// checking is one run of check: its flags.
type checking struct {
	*app.App
	asWritten bool
	fix       bool
	failOn    string
	istio     string
	outputs   outputFlag
	// baselineFile is the report of an earlier run, known what is in it.
	baselineFile string
	known        *baseline
}

func checkCommand(a *app.App) *cobra.Command {
	c := &checking{App: a}
	command := &cobra.Command{
		Use:   "check FILE|DIR|-...",
		Short: "Judge what would run once admitted",
		Long: `Check applies to each manifest, in memory, what Sluice's webhook would change, and
judges the result by rules. With --as-written it judges the manifest as it is.

A directory stands for the files below it with the extension yaml, yml or json; hidden
ones are left out, and links to directories are not followed. "-" is standard input.

Reports (-o), of which several may be written in one run, one of them to standard
output:
  text      for people, with the source line
  json      all that is known: findings, changes and skips
  sarif     for code scanning, with the page of each rule
  junit     for CI servers; what is at or above --fail-on is a test that failed
  github    workflow commands, which GitHub Actions shows in the pull request
  gitlab    GitLab's code quality report
  markdown  for a comment or the summary of a job; it shows 100 findings at most

The settings say what becomes of findings at admission: deny, warn, audit or off. What
would be refused fails the run whatever its severity; what is only recorded (audit) is
shown, and does not.

Mesh identity that is requested and would be skipped is a finding. Pass the webhook's
settings with --settings. Without --istio-version, the proxies are assumed to support it.
With running pods in --context, check also finds a change that takes identity from them.

With --fix, what is mechanical is written into the files first: what they do not change
stays byte for byte. The report is about what is left, and standard error says what was
fixed. What inject does is no fix, and what takes a decision is left to you.

A manifest that nobody gave may be in the cluster. With --complete you say that there is no
other: what sluice companions would write beside brokers, controllers and ZooKeeper is then
found missing, and --fix puts it behind their manifests.

Exit code: 0 nothing found at or above --fail-on; 1 findings at or above it; 2 wrong
usage, or input that could not be read. What could be read is judged all the same.`,
		Example: `  # What a chart would run with
  helm template my-kafka ./chart | sluice check -

  # The manifests as they are, without Sluice in the cluster
  sluice check --as-written manifests/

  # Put right what is mechanical, and see what is left
  sluice check --fix manifests/

  # Find and write what is missing beside them, too
  sluice check --complete --fix manifests/

  # Only what is new since an earlier run
  sluice check -o json=baseline.json --fail-on never manifests/
  sluice check --baseline baseline.json manifests/

  # For a program; warnings fail it, too
  sluice check -o json --fail-on warning manifests/ > report.json

  # With rules of your own
  sluice check --policy policies/ manifests/

  # In CI: for the log, and for code scanning
  sluice check -o text -o sarif=sluice.sarif manifests/`,
		Args:              c.arguments,
		ValidArgsFunction: app.CompleteManifests,
		RunE:              app.Running(c.run),
	}
	a.ReviewFlags(command)
	a.PolicyFlag(command)
	a.CompleteFlag(command)
	flags := command.Flags()
	flags.BoolVar(&c.asWritten, "as-written", false, "judge the manifests as they are, without Sluice's changes")
	flags.StringVar(&c.istio, "istio-version", "", "`VERSION` of the mesh's proxies, such as 1.29: check brokers as inject writes them for that version")
	flags.BoolVar(&c.fix, "fix", false, "write what is mechanical into the files")
	flags.StringVar(&c.baselineFile, "baseline", "", "report only what is not in `FILE`, which an earlier run wrote with -o json=FILE")
	_ = command.MarkFlagFilename("baseline", "json")
	severities := []string{string(verdict.Error), string(verdict.Warning), string(verdict.Info), app.Never}
	app.Choose(command, &c.failOn, "fail-on", "", "least severity that makes the exit code 1: `error|warning|info|never`", severities...)
	flags.VarP(&c.outputs, "output", "o", "report to write, text by default: `FORMAT` or FORMAT=FILE; repeatable")
	app.Complete(command, "output", formatNames()...)
	return command
}

// arguments checks the arguments before anything runs.
func (c *checking) arguments(command *cobra.Command, arguments []string) error {
	if err := checkIstioVersion(c.istio); err != nil {
		return err
	}
	if !c.fix {
		return app.AtLeastOneFile(command, arguments)
	}
	for _, in := range c.Inputs(arguments) {
		switch {
		case in.IsStandard():
			return errors.New("--fix cannot write into standard input")
		case in.Failed == nil && in.ReadsOnce():
			return fmt.Errorf("--fix cannot write into %s, which is no regular file: write it to one first", in.Name)
		}
	}
	return app.AtLeastOneFile(command, arguments)
}

func (c *checking) run(ctx context.Context, arguments []string) (failed error) {
	c.Judges = true
	var err error
	if c.known, err = readBaseline(c.baselineFile); err != nil {
		return err
	}
	if c.fix {
		if err := c.fixFiles(ctx, arguments); err != nil {
			return err
		}
	}
	inputs := c.Inputs(arguments)
	review, problems, err := c.Prepare(ctx, inputs)
	if err != nil {
		return err
	}
	said, err := c.openReports(inputs)
	if err != nil {
		return err
	}
	defer func() { failed = errors.Join(failed, said.close()) }()
	outcome, sources := app.Tally{App: c.App, Hints: c.outputs.forPeople()}, sources{app: c.App}
	outcome.Count(problems)
	err = c.judge(ctx, review, inputs, func(result *app.ReviewedInput) error {
		outcome.Take(result)
		outcome.Failed = outcome.Failed || c.fails(result.Report)
		result.Report.Line = sources.of(result)
		return said.Write(result.Report)
	})
	if err != nil {
		return err
	}
	// What could not be written goes before what was found.
	if err := errors.Join(said.Flush(), said.close()); err != nil {
		return err
	}
	return outcome.Exit()
}

// judge reviews the inputs, and hands what is to be reported of each to emit.
func (c *checking) judge(ctx context.Context, review *app.Review, inputs []*app.Input, emit func(*app.ReviewedInput) error) error {
	review.Request.Namespace = c.Namespace
	review.Request.SkipMutators, review.Request.Istio = c.asWritten, c.istio
	review.Request.Predict = c.istio != "" // the webhook's settings need not name its image
	shared, known, names := shared{}, c.known.again(), map[string]bool{}
	for _, in := range inputs {
		names[in.Name] = true
	}
	return review.Run(ctx, inputs, func(result *app.ReviewedInput) error {
		shared.sayOnce(result.Report)
		known.leaveOut(result.Report)
		confine(result, names)
		return emit(result)
	})
}

// shared are the findings about what surrounds workloads, such as a Service for two of
// them.
type shared map[verdict.Finding]bool

// sayOnce leaves out those that another workload had.
func (s shared) sayOnce(file report.File) {
	for i := range file.Objects {
		own := file.Objects[i].Object
		said := &file.Objects[i].Verdict
		said.Findings = slices.DeleteFunc(said.Findings, func(finding verdict.Finding) bool {
			finding.Fix = nil // it is another one each time
			known := s[finding]
			if finding.Object != own {
				s[finding] = true
			}
			return known
		})
	}
}

// fails reports whether a file has a finding that makes the exit code 1.
func (c *checking) fails(file report.File) bool {
	for i := range file.Objects {
		findings := file.Objects[i].Verdict.Findings
		for j := range findings {
			if c.counts(&findings[j]) {
				return true
			}
		}
	}
	return false
}
