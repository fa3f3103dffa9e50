package cli

import (
	"bytes"
	"io"
	"path/filepath"
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/report"
)

// contextLines is the number of context lines in a diff. Sluice's changes are short, so the usual
// three would make up most of the output.
const contextLines = 2

// diff writes each file's changes as a unified diff for patch or git apply.
type diff struct {
	to    io.Writer
	style report.Style
}

func (d *diff) write(result *app.ReviewedInput) error {
	if len(result.Spliced) == 0 {
		return nil
	}
	var edits []udiff.Edit
	for _, s := range result.Spliced {
		// Diff each document separately; diffing a large file as a whole is slow.
		for _, edit := range udiff.Lines(string(result.File.Data[s.Start:s.End]), string(s.Data)) {
			edit.Start += s.Start
			edit.End += s.Start
			edits = append(edits, edit)
		}
	}
	before, after := labels(result.Input.Name)
	if strings.Contains(before, " ") { // patch takes a space for the end of the name, unless a tab follows
		before, after = before+"\t", after+"\t"
	}
	text, err := udiff.ToUnified(before, after, string(result.File.Data), edits, contextLines)
	if err != nil {
		return err
	}
	_, err = d.to.Write(d.colorize(text))
	return err
}

func (d *diff) End() error { return nil }

// labels returns the old and new file names for the diff header, with git's a/ and b/ prefixes for
// relative paths.
func labels(name string) (before, after string) {
	if filepath.IsAbs(name) || name == app.StandardInput {
		return name, name
	}
	name = filepath.ToSlash(filepath.Clean(name))
	return "a/" + name, "b/" + name
}

func (d *diff) colorize(text string) []byte {
	var out bytes.Buffer
	for line := range strings.Lines(text) {
		bare := strings.TrimSuffix(line, "\n")
		switch {
		case strings.HasPrefix(line, "--- "), strings.HasPrefix(line, "+++ "):
			bare = d.style.Heading(bare)
		case strings.HasPrefix(line, "@@"):
			bare = d.style.Faint(bare)
		case strings.HasPrefix(line, "+"):
			bare = d.style.Added(bare)
		case strings.HasPrefix(line, "-"):
			bare = d.style.Removed(bare)
		}
		out.WriteString(bare)
		out.WriteString(line[len(strings.TrimSuffix(line, "\n")):])
	}
	return out.Bytes()
}
