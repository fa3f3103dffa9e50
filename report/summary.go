package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
)

// sentence formats the summary line: the number of files and objects, followed by outcome.
func (s *Summary) sentence(outcome string) string {
	seen := Count(s.Files, "file") + ", " + Count(s.Objects, "object")
	switch s.Recognised {
	case s.Objects:
	case 0:
		seen += ", none with a Kafka or ZooKeeper process"
	default:
		seen += fmt.Sprintf(", %d with Kafka or ZooKeeper", s.Recognised)
	}
	if s.Recognised > 0 {
		seen += ": " + outcome
	}
	if s.Unusable > 0 {
		seen += fmt.Sprintf("; %d could not be read", s.Unusable)
	}
	if s.Unread > 0 {
		seen += "; " + Count(s.Unread, "item") + " not read or not decided"
	}
	return seen
}

// changed formats the counts of changes and skips.
func (s *Summary) changed() string {
	parts := []string{Count(s.Changes, "change")}
	if s.Shadow > 0 {
		parts = append(parts, fmt.Sprintf("%d in shadow mode", s.Shadow))
	}
	if skipped := s.Skips - s.Settled; skipped > 0 {
		parts = append(parts, fmt.Sprintf("%d skipped", skipped))
	}
	if s.Settled > 0 {
		parts = append(parts, fmt.Sprintf("%d not needed", s.Settled))
	}
	return strings.Join(parts, ", ")
}

// found formats the finding counts, most severe first, and the number of changes applied before the
// rules ran.
func (s *Summary) found() string {
	var parts []string
	for _, severity := range slices.Backward(verdict.Severities()) {
		if n := s.Findings[severity]; n > 0 {
			parts = append(parts, Count(n, string(severity)))
		}
	}
	found := strings.Join(parts, ", ")
	if found == "" {
		found = "no findings"
	}
	if s.Fixable > 0 {
		found += fmt.Sprintf(" (%d fixable with --fix)", s.Fixable)
	}
	if s.Known > 0 {
		found += ", plus " + Count(s.Known, "known finding") + " in the baseline"
	}
	if s.Changes > 0 {
		found += ", after " + Count(s.Changes, "change") + " at admission"
	}
	return found
}

// Count formats a number with a noun: "1 file", "2 files".
func Count(n int, thing string) string { return strs.Count(n, thing) }
