package cli

import (
	"fmt"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/internal/files/input"
	known "github.com/sluice-dev/sluice/internal/findings/baseline"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// baseline is one pass over the report of an earlier run. Its Pass is nil if there is no report.
type baseline struct {
	file string
	*known.Pass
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
	return &baseline{name, earlier.NewPass()}, nil
}

// restart begins another pass over the same files.
func (b *baseline) restart() {
	if b.Pass != nil {
		b.Pass = b.NewPass()
	}
}

// suppress replaces the findings that are in the baseline with skips.
func (b *baseline) suppress(file report.File) {
	if b.Pass == nil {
		return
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
			if matches = matches[1:]; !match.Known {
				finding.Message += match.Note()
				fresh = append(fresh, finding)
				continue
			}
			result.Skips = append(result.Skips, verdict.Skip{
				Reason: verdict.RuleKnown, Message: fmt.Sprintf("%s is in the baseline %s: %s", finding.Rule, b.file, finding.Message),
				Location: finding.Location, Object: finding.Object,
			})
		}
		result.Findings = fresh
	}
}

// advise warns if the pass relied on entries that could hide a new problem.
func (b *baseline) advise(a *app.App) {
	if b.Pass != nil && b.Unverified > 0 {
		a.Warn(fmt.Errorf("baseline %s is from an earlier version of Sluice, and does not fully identify %d of the known findings; "+
			"regenerate it with -o json=FILE and without --baseline", b.file, b.Unverified))
	}
}
