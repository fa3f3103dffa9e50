package cli

import (
	"context"
	"strings"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/verdict"
)

// fixCollector gathers the findings that have a fix, each once.
type fixCollector struct {
	*checkOptions
	all []verdict.Finding
	// taken holds those of earlier environments, and created the file that each new object goes into.
	taken   map[fixKey]bool
	created map[createdObject]bool
}

type createdObject struct {
	verdict.Object
	// place is an environment or a file.
	place string
}

// fixes returns the findings that have a fix. A fix in the source of a rendered object counts if the rendered
// object has that finding too.
func (c *checkOptions) fixes(ctx context.Context, arguments []string) ([]verdict.Finding, error) {
	environments, err := c.Quiet().Environments(ctx, c.inputs(ctx, arguments), nil)
	if err != nil {
		return nil, err
	}
	clear(c.refused) // an earlier fix may have made one harmless
	collector := &fixCollector{checkOptions: c, taken: map[fixKey]bool{}, created: map[createdObject]bool{}}
	for _, environment := range environments {
		if err := collector.addEnvironment(ctx, environment, arguments); err != nil {
			return nil, err
		}
	}
	return collector.all, nil
}

func (f *fixCollector) addEnvironment(ctx context.Context, environment *app.Environment, arguments []string) error {
	quiet := f.Quiet()
	quiet.Inputs(arguments) // for the files that it skips
	quiet.Use(environment)
	quiet.DoubtCharts(environment)
	if err := f.startPass(ctx, environment); err != nil {
		return err
	}
	findings, err := f.findings(ctx, quiet, environment.Inputs(), true)
	if err != nil {
		return err
	}
	gap := unread.First(quiet.Unread().All(), (*unread.Scope).MayHideClients)
	if written := environment.Written(); written != nil && f.fix {
		reported := map[sourceLine]bool{}
		for i := range findings {
			reported[sourceLineOf(&findings[i])] = findings[i].Fix != nil && findings[i].Fix.Refused != ""
		}
		more, err := f.findings(ctx, quiet, written, false)
		if err != nil {
			return err
		}
		for i := range more {
			if reported[sourceLineOf(&more[i])] {
				findings = append(findings, more[i])
			}
		}
	}
	for i := range findings {
		f.add(environment.Name, &findings[i], gap)
	}
	return nil
}

func (f *fixCollector) findings(ctx context.Context, a *app.App, inputs []*app.Input, onlyNew bool) (all []verdict.Finding, err error) {
	review, _, err := a.Prepare(ctx, inputs)
	if err != nil {
		return nil, err
	}
	err = f.evaluate(ctx, review, inputs, func(result *app.ReviewedInput) error {
		if onlyNew {
			f.known.suppress(result.Report)
		}
		for i := range result.Report.Objects {
			all = append(all, result.Report.Objects[i].Verdict.Findings...)
		}
		return nil
	})
	return all, err
}

// add takes a finding's fix. gap is unread input that may hold clients, or nil.
func (f *fixCollector) add(environment string, finding *verdict.Finding, gap *unread.Item) {
	key := keyOfFix(finding)
	if finding.Fix == nil || finding.Fix.Refused != "" || f.refused[key] != "" {
		return
	}
	if object := finding.Fix.Creates; object != nil {
		var text strings.Builder
		for _, edit := range finding.Fix.Edits {
			text.WriteString(edit.Text)
		}
		if gap != nil && enforces(object.Kind, text.String()) {
			f.refused[key] = mayBlock(gap)
			return
		}
		inEnvironment, inFile := createdObject{*object, environment}, createdObject{*object, finding.Fix.File}
		if f.created[inEnvironment] || f.created[inFile] {
			return // already created for another workload; the next pass checks this one against it
		}
		f.created[inEnvironment], f.created[inFile] = true, true
	}
	key.line = finding.Line
	if !f.taken[key] {
		f.taken[key], f.all = true, append(f.all, *finding)
	}
}

// enforces reports whether a generated object rejects the clients that it does not know of.
func enforces(kind, text string) bool {
	if kind == "PeerAuthentication" {
		return strings.Contains(text, "STRICT")
	}
	return kind == "NetworkPolicy" || kind == "AuthorizationPolicy" && !strings.Contains(text, "istio.io/dry-run:")
}

func mayBlock(gap *unread.Item) string {
	return "it could block a client in input that was not read: " + gap.String()
}
