package report

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/verdict"
)

// Markdown writes findings for a pull request comment or a job summary. It limits their number to
// stay within GitHub's and GitLab's size limits.
type Markdown struct {
	to      io.Writer
	rules   Rules
	fixes   []string
	fixed   map[string]bool
	shown   int
	left    int
	summary Summary
	unread  []unread.Item
}

// markdownFindings is the maximum number of findings shown. GitHub limits comments to 65,536
// characters.
const markdownFindings = 100

// markdownUnread is the same for the list of what was not read.
const markdownUnread = 30

// NewMarkdown returns a writer of Markdown.
func NewMarkdown(to io.Writer, rules Rules) *Markdown {
	return &Markdown{to: to, rules: rules, fixed: map[string]bool{}, summary: NewSummary()}
}

// Write writes the findings of one file.
func (m *Markdown) Write(file File) error {
	m.summary.Add(file)
	m.unread = append(m.unread, file.Unread...)
	var out bytes.Buffer
	for i := range file.Objects {
		findings := findingsOf(&file.Objects[i])
		for j := range findings {
			m.finding(&out, &findings[j])
		}
	}
	_, err := out.WriteTo(m.to)
	return err
}

func (m *Markdown) finding(out *bytes.Buffer, finding *verdict.Finding) {
	if m.shown == markdownFindings {
		m.left++
		return
	}
	if m.shown++; m.shown == 1 {
		out.WriteString("| Severity | Location | Finding |\n|---|---|---|\n")
	}
	fmt.Fprintf(out, "| **%s** | `%s:%d`<br>%s | %s `[%s]` |\n", finding.Severity,
		literal.Replace(finding.File), finding.Line, cell(placeOf(finding)), cell(finding.Message), finding.Rule)
	if !m.fixed[finding.Rule] {
		m.fixed[finding.Rule] = true
		m.fixes = append(m.fixes, finding.Rule)
	}
}

var (
	// cellText keeps text inside its table cell and escapes HTML and Markdown. GitHub and GitLab
	// look for mentions and issue references after unescaping, so a zero-width space breaks those.
	cellText = strings.NewReplacer("\r", " ", "\n", " ", "|", `\|`, "<", "&lt;", ">", "&gt;", "&", "&amp;",
		`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "~", `\~`, "$", `\$`, "[", `\[`, "]", `\]`, "@", "@&#8203;", "#", "#&#8203;")
	// listIndex matches an escaped list index that cannot start a link.
	listIndex = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\\\[(\d+)\\\]([^(]|$)`) })
	// literal keeps a code span, in which markup has no effect, inside its table cell.
	literal = strings.NewReplacer("\r", " ", "\n", " ", "|", `\|`, "`", "'")
)

// cell escapes text. The indexes in field paths stay readable in the source.
func cell(text string) string {
	return listIndex().ReplaceAllString(cellText.Replace(text), "[$1]$2")
}

// Flush writes the fix for each reported rule, and the summary.
func (m *Markdown) Flush() error {
	var out bytes.Buffer
	if m.left > 0 {
		fmt.Fprintf(&out, "\n%d more not shown.\n", m.left)
	}
	for _, id := range m.fixes {
		if rule := m.rules(id); rule.Fix != "" {
			fmt.Fprintf(&out, "\n<details><summary>%s: how to fix it</summary>\n\n%s\n\n</details>\n", cell(id), rule.Fix)
		}
	}
	if m.shown > 0 {
		out.WriteByte('\n')
	}
	if len(m.unread) > 0 {
		fmt.Fprintf(&out, "**%s:**\n\n", unread.Heading)
		for _, line := range unread.Lines(m.unread, markdownUnread) {
			fmt.Fprintf(&out, "- %s\n", cell(line))
		}
		out.WriteByte('\n')
	}
	fmt.Fprintln(&out, m.summary.sentence(m.summary.found()))
	_, err := out.WriteTo(m.to)
	return err
}
