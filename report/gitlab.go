package report

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"path/filepath"

	"github.com/sluice-dev/sluice/verdict"
)

// GitLab writes findings as GitLab's code quality report, an array of issues.
// https://docs.gitlab.com/ci/testing/code_quality/#code-quality-report-format
type GitLab struct {
	to     io.Writer
	issues list
	seen   repeats
}

// NewGitLab returns a writer of a code quality report.
func NewGitLab(to io.Writer) *GitLab { return &GitLab{to: to, seen: repeats{}} }

// issue is one finding in GitLab's format.
type issue struct {
	Description string           `json:"description"`
	CheckName   string           `json:"check_name"`
	Fingerprint string           `json:"fingerprint"`
	Severity    string           `json:"severity"`
	Location    codeQualityPlace `json:"location"`
}

type codeQualityPlace struct {
	Path  string           `json:"path"`
	Lines codeQualityLines `json:"lines"`
}

type codeQualityLines struct {
	Begin int `json:"begin"`
}

// gitLabSeverities maps severities to GitLab's. The two levels above major are reserved for
// business-critical problems.
var gitLabSeverities = map[verdict.Severity]string{verdict.Error: "major", verdict.Warning: "minor", verdict.Info: "info"}

// repeats counts fingerprints, to make duplicates unique.
type repeats map[string]int

// unique returns the fingerprint, with an occurrence number appended from the second time on.
func (r repeats) unique(fingerprint string) string {
	r[fingerprint]++
	if n := r[fingerprint]; n > 1 {
		return fmt.Sprintf("%s-%d", fingerprint, n)
	}
	return fingerprint
}

// Write writes the findings of one file.
func (g *GitLab) Write(file File) error {
	for i := range file.Objects {
		findings := findingsOf(&file.Objects[i])
		for j := range findings {
			finding := &findings[j]
			// GitLab keeps only one issue per fingerprint.
			if err := g.issues.add(issue{
				Description: finding.Message, CheckName: finding.Rule, Fingerprint: g.seen.unique(finding.Fingerprint),
				Severity: gitLabSeverities[finding.Severity],
				Location: codeQualityPlace{filepath.ToSlash(filepath.Clean(finding.File)), codeQualityLines{max(finding.Line, 1)}},
			}); err != nil {
				return err
			}
		}
	}
	for i := range file.Unread {
		item, severity := &file.Unread[i], map[bool]string{false: "info", true: "major"}[file.UnreadFails]
		sum := sha256.Sum256([]byte(item.File + "\x00" + item.Message))
		if err := g.issues.add(issue{
			Description: item.Text(), CheckName: unreadRule, Fingerprint: g.seen.unique(hex.EncodeToString(sum[:16])), Severity: severity,
			Location: codeQualityPlace{filepath.ToSlash(filepath.Clean(item.File)), codeQualityLines{max(item.Line, 1)}},
		}); err != nil {
			return err
		}
	}
	return g.issues.drain(g.to, "[")
}

// Flush ends the array.
func (g *GitLab) Flush() error {
	if err := g.issues.drain(g.to, "["); err != nil {
		return err
	}
	_, err := io.WriteString(g.to, g.issues.end()+"\n")
	return err
}
