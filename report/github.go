package report

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/sluice-dev/sluice/verdict"
)

// GitHub writes findings as workflow commands, which GitHub Actions shows as annotations on a pull
// request. It shows ten of each level per step; the log has all of them.
// https://docs.github.com/actions/reference/workflow-commands-for-github-actions
type GitHub struct {
	to    io.Writer
	rules Rules
}

// NewGitHub returns a writer of workflow commands.
func NewGitHub(to io.Writer, rules Rules) *GitHub { return &GitHub{to, rules} }

// gitHubLevels maps severities to workflow commands.
var gitHubLevels = map[verdict.Severity]string{verdict.Error: "error", verdict.Warning: "warning", verdict.Info: "notice"}

// Escaping for a command's message and for its properties.
var (
	gitHubText     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	gitHubProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// Write writes a command for each finding of one file.
func (g *GitHub) Write(file File) error {
	var out bytes.Buffer
	for i := range file.Objects {
		findings := findingsOf(&file.Objects[i])
		for j := range findings {
			g.finding(&out, &findings[j])
		}
	}
	for i := range file.Unread {
		item, level := &file.Unread[i], map[bool]string{false: "notice", true: "error"}[file.UnreadFails]
		fmt.Fprintf(&out, "::%s file=%s,line=%d,title=%s::%s\n", level, printable(gitHubProperty.Replace(item.File)), max(item.Line, 1), unreadRule, printable(gitHubText.Replace(item.Text())))
	}
	_, err := out.WriteTo(g.to)
	return err
}

func (g *GitHub) finding(out *bytes.Buffer, finding *verdict.Finding) {
	text := finding.Message + "\n" + placeOf(finding)
	if fix := g.rules.fix(finding); fix != "" {
		text += "\nfix: " + fix
	}
	fmt.Fprintf(out, "::%s file=%s,line=%d,col=%d,title=%s::%s\n", gitHubLevels[finding.Severity],
		printable(gitHubProperty.Replace(finding.File)), finding.Line, finding.Column, gitHubProperty.Replace(finding.Rule), printable(gitHubText.Replace(text)))
}

// Flush does nothing; GitHub summarizes the annotations itself.
func (g *GitHub) Flush() error { return nil }
