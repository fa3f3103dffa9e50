package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// baseline counts the findings of an earlier run by fingerprint. Findings of the same rule at the
// same location share a fingerprint.
type baseline struct {
	file  string
	known map[string]int
}

// readBaseline reads a JSON report written by check. An empty name yields an empty baseline.
func readBaseline(name string) (*baseline, error) {
	b := &baseline{file: name, known: map[string]int{}}
	if name == "" {
		return b, nil
	}
	data, err := app.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("reading the baseline: %w", err)
	}
	var earlier struct {
		Findings *[]struct {
			Fingerprint string `json:"fingerprint"`
		} `json:"findings"`
	}
	text := document.NewFile(name, data).Data
	err = json.Unmarshal(bytes.TrimPrefix(text, byteOrderMark), &earlier)
	if err == nil && earlier.Findings == nil {
		err = errors.New("the findings field is missing")
	}
	if err != nil {
		return nil, fmt.Errorf("baseline %s is not a report from `sluice check -o json`: %w", name, err)
	}
	for i, finding := range *earlier.Findings {
		if finding.Fingerprint == "" {
			return nil, fmt.Errorf("baseline %s is not a report from `sluice check -o json`: finding %d has no fingerprint", name, i+1)
		}
		b.known[finding.Fingerprint]++
	}
	return b, nil
}

// clone returns a copy for another pass over the same files.
func (b *baseline) clone() *baseline { return &baseline{b.file, maps.Clone(b.known)} }

// suppress replaces the findings that are in the baseline with skips.
func (b *baseline) suppress(file report.File) {
	if len(b.known) == 0 {
		return
	}
	for i := range file.Objects {
		result := &file.Objects[i].Verdict
		fresh := result.Findings[:0]
		for _, finding := range result.Findings {
			if b.known[finding.Fingerprint] == 0 {
				fresh = append(fresh, finding)
				continue
			}
			b.known[finding.Fingerprint]--
			result.Skips = append(result.Skips, verdict.Skip{
				Reason: verdict.RuleKnown, Message: fmt.Sprintf("%s is in the baseline %s: %s", finding.Rule, b.file, finding.Message),
				Location: finding.Location, Object: finding.Object,
			})
		}
		result.Findings = fresh
	}
}
