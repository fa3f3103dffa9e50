package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// format is a report format of the check command.
type format struct {
	name string
	open func(c *checkOptions, to io.Writer, style report.Style) report.Writer
}

var formats = []format{
	{"text", func(c *checkOptions, to io.Writer, style report.Style) report.Writer {
		return report.NewFindings(to, style, c.PageOf)
	}},
	{"json", func(_ *checkOptions, to io.Writer, _ report.Style) report.Writer { return report.NewJSON(to) }},
	{"sarif", func(c *checkOptions, to io.Writer, _ report.Style) report.Writer {
		return report.NewSARIF(to, readBuild().Version, c.PageOf)
	}},
	{"junit", func(c *checkOptions, to io.Writer, _ report.Style) report.Writer {
		return report.NewJUnit(to, c.PageOf, c.counts)
	}},
	{"github", func(c *checkOptions, to io.Writer, _ report.Style) report.Writer {
		return report.NewGitHub(to, c.PageOf)
	}},
	{"gitlab", func(_ *checkOptions, to io.Writer, _ report.Style) report.Writer { return report.NewGitLab(to) }},
	{"markdown", func(c *checkOptions, to io.Writer, _ report.Style) report.Writer {
		return report.NewMarkdown(to, c.PageOf)
	}},
}

func formatNames() []string {
	names := make([]string, len(formats))
	for i, format := range formats {
		names[i] = format.name
	}
	return names
}

// outputFlag is the value of the repeatable -o flag: FORMAT or FORMAT=FILE.
type outputFlag struct{ outputs []output }

// output is one requested report. An empty file means standard output.
type output struct {
	format
	file string
}

func (o *outputFlag) String() string { return "" }
func (o *outputFlag) Type() string   { return "string" }

// includesText reports whether a text report is written, which is the default.
func (o *outputFlag) includesText() bool {
	return len(o.outputs) == 0 || slices.ContainsFunc(o.outputs, func(one output) bool { return one.name == "text" })
}

// Set adds a report.
func (o *outputFlag) Set(text string) error {
	name, file, toFile := strings.Cut(text, "=")
	at := slices.IndexFunc(formats, func(f format) bool { return f.name == name })
	switch {
	case at < 0:
		return fmt.Errorf("must be FORMAT or FORMAT=FILE, where FORMAT is one of: %s", strings.Join(formatNames(), ", "))
	case toFile && file == "":
		return fmt.Errorf("missing file name after %s=", name)
	}
	for _, other := range o.outputs {
		switch {
		case file == "" && other.file == "":
			return fmt.Errorf("cannot write both %s and %s to standard output; write one to a file with %s=FILE", other.name, name, name)
		case file != "" && filepath.Clean(other.file) == filepath.Clean(file):
			return fmt.Errorf("cannot write both %s and %s to %s", other.name, name, file)
		}
	}
	o.outputs = append(o.outputs, output{formats[at], file})
	return nil
}

// reports fans results out to all requested reports.
type reports struct {
	writers []report.Writer
	files   []*reportFile
}

// reportFile is a buffered report file.
type reportFile struct {
	buffer *bufio.Writer
	file   *os.File
}

// openReports opens the requested reports, or a text report by default. It never overwrites a file
// that the run reads.
func (c *checkOptions) openReports(inputs []*app.Input) (*reports, error) {
	all := &reports{}
	outputs := c.outputs.outputs
	if len(outputs) == 0 {
		outputs = []output{{format: formats[0]}}
	}
	for _, wanted := range outputs {
		if wanted.file == "" {
			all.writers = append(all.writers, wanted.open(c, c.Stdout, c.OutputStyle()))
			continue
		}
		if read := sameFile(c.reads(inputs), wanted.file); read != "" {
			return nil, errors.Join(fmt.Errorf("%s is an input of this run; write the %s report to another file", read, wanted.name), all.close())
		}
		file, err := os.Create(wanted.file)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("creating the %s report: %w", wanted.name, app.Readable(wanted.file, err)), all.close())
		}
		to := &reportFile{bufio.NewWriter(file), file}
		all.files = append(all.files, to)
		all.writers = append(all.writers, wanted.open(c, to.buffer, report.NewStyle(c.Colours == "always")))
	}
	return all, nil
}

// reads returns the names of all files that the run reads.
func (c *checkOptions) reads(inputs []*app.Input) []string {
	names := []string{c.baselineFile, c.SettingsFile}
	for _, in := range slices.Concat(c.Inputs(c.ContextFiles), inputs) {
		names = append(names, in.Name)
	}
	return names
}

// sameFile returns the element of names that refers to the same regular file as name, or "".
func sameFile(names []string, name string) string {
	file, err := os.Stat(name)
	if err != nil || !file.Mode().IsRegular() {
		return ""
	}
	for _, other := range names {
		if info, err := os.Stat(other); err == nil && os.SameFile(info, file) {
			return other
		}
	}
	return ""
}

// Write writes the results of one file to all reports.
func (r *reports) Write(file report.File) error {
	for _, to := range r.writers {
		if err := to.Write(file); err != nil {
			return err
		}
	}
	return nil
}

// Flush completes all reports.
func (r *reports) Flush() error {
	for _, to := range r.writers {
		if err := to.Flush(); err != nil {
			return err
		}
	}
	return nil
}

// close flushes and closes the report files. It is safe to call more than once.
func (r *reports) close() error {
	var failed []error
	for _, to := range r.files {
		if err := errors.Join(to.buffer.Flush(), to.file.Close()); err != nil {
			failed = append(failed, app.Readable(to.file.Name(), err))
		}
	}
	r.files = nil
	return errors.Join(failed...)
}

// counts reports whether a finding causes exit code 1.
func (c *checkOptions) counts(finding *verdict.Finding) bool {
	return c.failOn != app.Never && finding.Counts(verdict.Severity(c.failOn))
}
