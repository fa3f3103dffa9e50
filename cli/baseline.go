package cli

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/files/input"
	known "github.com/sluice-dev/sluice/internal/findings/baseline"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// baseline is one pass over the report of an earlier run. Its Pass is nil if there is no report.
type baseline struct {
	file string
	text []byte
	*known.Pass
	// asWritten holds the known findings of the manifests before they are rendered.
	asWritten map[sourceLine][]verdict.Finding
	// unverified is the highest count of an earlier pass.
	unverified int
}

// readBaseline reads a JSON report written by check. An empty name yields an empty baseline.
func readBaseline(name string) (*baseline, error) {
	if name == "" {
		return &baseline{}, nil
	}
	data, err := app.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("reading the baseline: %w", err)
	}
	earlier, err := known.Parse(input.Text(data))
	if err != nil {
		return nil, fmt.Errorf("baseline %s is not a report from `sluice check -o json`: %w", name, err)
	}
	return &baseline{file: name, text: input.Text(data), Pass: earlier.NewPass()}, nil
}

// restart begins a pass over the files of an environment.
func (b *baseline) restart(environment *app.Environment) {
	if b.Pass == nil {
		return
	}
	if earlier, err := known.ParseFor(b.text, environment.Name, app.NamesOf(environment.Others)); err == nil { // readBaseline has reported an error
		b.unverified, b.Pass, b.asWritten = max(b.unverified, b.Unverified), earlier.NewPass(), nil
	}
}

// wasWritten reports whether a finding is known from the manifest that its object is rendered from.
func (b *baseline) wasWritten(finding *verdict.Finding) bool {
	key := sourceLineOf(finding)
	at := slices.IndexFunc(b.asWritten[key], func(old verdict.Finding) bool {
		return old.Severity.AtLeast(finding.Severity) && (old.Action == verdict.ActionDeny || finding.Action != verdict.ActionDeny)
	})
	if at >= 0 {
		b.asWritten[key] = slices.Delete(b.asWritten[key], at, at+1)
	}
	return at >= 0
}

// suppress replaces the findings that are in the baseline with skips, and returns them.
func (b *baseline) suppress(file report.File) (suppressed []verdict.Finding) {
	if b.Pass == nil {
		return nil
	}
	var all []*verdict.Finding
	for i := range file.Objects {
		for j := range file.Objects[i].Verdict.Findings {
			all = append(all, &file.Objects[i].Verdict.Findings[j])
		}
	}
	matches := b.Match(all)
	for i := range file.Objects {
		result := &file.Objects[i].Verdict
		fresh := result.Findings[:0]
		for _, finding := range result.Findings {
			match := matches[0]
			if matches = matches[1:]; !b.wasWritten(&finding) && !match.Known {
				finding.Message += match.Note()
				fresh = append(fresh, finding)
				continue
			}
			suppressed = append(suppressed, finding)
			result.Skips = append(result.Skips, verdict.Skip{
				Reason: verdict.RuleKnown, Message: fmt.Sprintf("%s is in the baseline %s: %s", finding.Rule, b.file, finding.Message),
				Location: finding.Location, Object: finding.Object,
			})
		}
		result.Findings = fresh
	}
	return suppressed
}

// advise warns if the pass relied on entries that could hide a new problem.
func (b *baseline) advise(a *app.App) {
	if b.Pass != nil && b.unverified+b.Unverified > 0 {
		a.Warn(fmt.Errorf("baseline %s is from an earlier version of Sluice, and does not fully identify %d of the known findings; "+
			"regenerate it with -o json=FILE and without --baseline", b.file, max(b.unverified, b.Unverified)))
	}
}
