// Package report formats Sluice's results, with one file per output format. A Writer receives the
// results one input file at a time and streams them where the format allows.
package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/findings/results"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/verdict"
)

// Writer writes the results of a run.
type Writer interface {
	// Write adds the results of one input file. Files arrive in input order.
	Write(File) error
	// Flush ends the report. Nothing may be written after it.
	Flush() error
}

// File holds the results for one input file.
type File = results.File

// unreadRule stands in the place of a rule in the formats that require one.
const unreadRule = "sluice/unread"

// findingsOf returns an object's findings sorted by position.
func findingsOf(o *Object) []verdict.Finding {
	findings := slices.Clone(o.Verdict.Findings)
	slices.SortStableFunc(findings, func(a, b verdict.Finding) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	return findings
}

// placeOf formats the object and field that a finding refers to.
func placeOf(finding *verdict.Finding) string {
	return strings.TrimSuffix(finding.Object.String()+", "+finding.Where(), ", ")
}

// Rules returns the documentation of a rule, or the zero Rule for an unknown ID.
type Rules func(id string) policies.Rule

// fix returns the finding's own advice, or else the rule's general fix.
func (r Rules) fix(finding *verdict.Finding) string {
	return cmp.Or(finding.Advice, r(finding.Rule).Fix)
}

// Object holds the results for one object.
type Object = results.Object

// Summary holds the totals of a report.
type Summary struct {
	Files      int `json:"files"`
	Objects    int `json:"objects"`
	Recognised int `json:"recognised"`
	// Changes counts applied changes, and Shadow those computed in shadow mode.
	Changes int `json:"changes"`
	Shadow  int `json:"shadow"`
	// Skips counts all skips, and Settled those where no change was needed.
	Skips   int `json:"skips"`
	Settled int `json:"settled"`
	// Findings counts findings by severity. Every severity has an entry.
	Findings map[verdict.Severity]int `json:"findings"`
	// Fixable counts the findings that check --fix can fix.
	Fixable int `json:"fixable"`
	// Known counts the findings suppressed by the baseline.
	Known int `json:"known"`
	// Unusable counts the documents and files that could not be read.
	Unusable int `json:"unusable"`
	// Unread counts what was not read or not decided.
	Unread int `json:"unread,omitempty"`
}

// NewSummary returns an empty Summary with a zero count for each severity.
func NewSummary() Summary {
	counts := map[verdict.Severity]int{}
	for _, severity := range verdict.Severities() {
		counts[severity] = 0
	}
	return Summary{Findings: counts}
}

// Add counts the results of one file.
func (s *Summary) Add(file File) {
	if s.Unread += len(file.Unread); len(file.Unread) > 0 {
		return
	}
	s.Files++
	s.Unusable += file.Unusable
	for i := range file.Objects {
		s.Objects++
		if file.Objects[i].Recognised {
			s.Recognised++
		}
		s.add(&file.Objects[i].Verdict)
	}
}

func (s *Summary) add(result *verdict.Verdict) {
	for _, change := range result.Changes {
		if change.Shadow {
			s.Shadow++
		} else {
			s.Changes++
		}
	}
	for _, skip := range result.Skips {
		s.Skips++
		if skip.Reason == verdict.RuleKnown {
			s.Known++
		}
		if skip.Reason.Settled() {
			s.Settled++
		}
	}
	for _, finding := range result.Findings {
		s.Findings[finding.Severity]++
		if finding.Fix != nil && finding.Fix.Refused == "" {
			s.Fixable++
		}
	}
}
