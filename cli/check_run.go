package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/network/migration"
	"github.com/sluice-dev/sluice/report"
)

// checkRun collects the results of all environments.
type checkRun struct {
	*checkOptions
	reporter *reports
	outcome  app.Tally
	// objects counts those with a kind. unreadable is true if a whole file could not be read.
	objects    int
	unreadable bool
	// merged is nil if there is one environment, whose results are written as they arrive.
	merged *mergedReport
}

// check reviews one environment. all holds the inputs of the whole run, which no report may replace.
func (r *checkRun) check(ctx context.Context, environment *app.Environment, all []*app.Input) error {
	if err := r.startPass(ctx, environment); err != nil {
		return err
	}
	inputs := environment.Inputs()
	review, problems, err := r.Prepare(ctx, inputs)
	if err == nil && r.reporter == nil {
		if assumption := migration.Ambient(r.AssumeAmbient).Assumption(); assumption != "" {
			_, _ = fmt.Fprintf(r.Stderr, "Preview, assuming that %s.\n", assumption)
		}
		r.reporter, err = r.openReports(all)
	}
	if err != nil {
		return err
	}
	r.outcome.Count(problems)
	err = r.evaluate(ctx, review, inputs, func(result *app.ReviewedInput) error { return r.emit(environment.Name, result) })
	r.unreadable = r.unreadable || slices.ContainsFunc(inputs, func(in *app.Input) bool { return in.Failed != nil })
	return err
}

func (r *checkRun) emit(environment string, result *app.ReviewedInput) error {
	r.known.suppress(result.Report)
	for i := range result.Report.Objects {
		if result.Report.Objects[i].Object.Kind != "" {
			r.objects++
		}
	}
	r.outcome.Failed = r.outcome.Failed || r.fails(result.Report)
	result.Report.Line = (&sources{app: r.App}).of(result)
	if r.merged == nil {
		r.outcome.Take(result)
		return r.reporter.Write(result.Report)
	}
	if r.merged.add(environment, result.Report) {
		r.outcome.Take(result)
	}
	return nil
}

// finish writes the results that were held back, and the list of what was not read or not decided.
func (r *checkRun) finish(environments []*app.Environment) error {
	var files []report.File
	if r.merged != nil {
		files = r.merged.results(environments)
	}
	items := r.Unread().All()
	if r.reporter.prints {
		r.Unread().Take()
	}
	if len(items) > 0 {
		files = append(files, report.File{Unread: items, UnreadFails: r.failOnUnread})
	}
	for _, file := range files {
		if err := r.reporter.Write(file); err != nil {
			return err
		}
	}
	return nil
}

// gaps returns the error of --fail-on-unread, if there is one.
func (r *checkRun) gaps() []error {
	switch count := len(r.Unread().All()); {
	case !r.failOnUnread:
		return nil
	case count > 0:
		return []error{fmt.Errorf("--fail-on-unread: %s not read or not decided; settle each as the list says", report.Count(count, "item"))}
	case r.objects == 0:
		return []error{errors.New("--fail-on-unread: the input has no objects; check the path, or the command that produced it")}
	default:
		return nil
	}
}
