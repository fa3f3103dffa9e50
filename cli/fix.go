package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/companions"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/verdict"
)

// maxPasses limits the check-and-fix passes. Overlapping fixes are deferred to the next pass; two
// or three passes are typical.
const maxPasses = 10

// fixFiles applies the fixes of all reported findings until none remain, and lists them on standard
// error. A file that cannot be written is left unchanged and included in the error.
func (c *checkOptions) fixFiles(ctx context.Context, arguments []string) error {
	var failed []error
	unwritable := map[string]bool{}
	for range maxPasses {
		files, err := c.fixable(ctx, arguments)
		if err != nil {
			return errors.Join(append(failed, err)...)
		}
		written := map[string]bool{}
		for _, file := range files {
			// If this is a link to a file written in this pass, defer it until the file is read
			// again.
			target, err := filepath.EvalSymlinks(file.name)
			if unwritable[file.name] || err == nil && written[target] {
				continue
			}
			if err == nil {
				written[target] = true
				err = c.fixFile(file)
			}
			if err != nil {
				unwritable[file.name] = true
				failed = append(failed, err)
			}
		}
		if len(written) == 0 {
			break
		}
	}
	return errors.Join(failed...)
}

// fixable is a file and the findings whose fixes edit it.
type fixable struct {
	name     string
	findings []verdict.Finding
}

// fixable checks the inputs and returns the files that have fixes. It records in c.refused those that
// would break a connection.
func (c *checkOptions) fixable(ctx context.Context, arguments []string) ([]*fixable, error) {
	fixes, err := c.fixes(ctx, arguments)
	if err != nil || len(fixes) == 0 {
		return nil, err
	}
	unchanged := newImpact(c.App, c.inputs(ctx, arguments), graph.Whole)
	unchanged.renders = true
	byFile := func(chosen []int) (files []*fixable) {
		for _, i := range chosen {
			at := slices.IndexFunc(files, func(file *fixable) bool { return file.name == fixes[i].Fix.File })
			if at < 0 {
				at, files = len(files), append(files, &fixable{name: fixes[i].Fix.File})
			}
			files[at].findings = append(files[at].findings, fixes[i])
		}
		return files
	}
	reasons, err := harmful(len(fixes), func(chosen []int) ([]string, error) {
		contents := map[string][]byte{}
		for _, file := range byFile(chosen) {
			if result, err := file.apply(); err == nil { // fixFile reports the error
				contents[file.name] = result.content
			}
		}
		return unchanged.of(ctx, contents)
	})
	var harmless []int
	for i := range fixes {
		if reason, refused := reasons[i]; refused {
			c.refused[keyOfFix(&fixes[i])] = reason
		} else {
			harmless = append(harmless, i)
		}
	}
	return byFile(harmless), err
}

// fixKey identifies a finding while other fixes move its lines.
type fixKey struct {
	object              verdict.Object
	rule, file, message string
	// line is only set to tell findings apart within one pass.
	line int
}

func keyOfFix(finding *verdict.Finding) fixKey {
	return fixKey{object: finding.Object, rule: finding.Rule, file: finding.File, message: finding.Message}
}

// fixedFile is a file, its new content, and the findings that this fixes.
type fixedFile struct {
	file    *document.File
	content []byte
	fixed   []verdict.Finding
}

// apply makes the non-overlapping fixes in memory.
func (in *fixable) apply() (*fixedFile, error) {
	data, err := app.ReadFile(in.name)
	if err != nil {
		return nil, err
	}
	file := document.NewFile(in.name, data)
	chosen, fixed := newDocuments(file, in.findings)
	for _, finding := range in.findings {
		edits := editsOf(file, finding.Fix)
		switch {
		case finding.Fix.Creates != nil:
			continue // handled by newDocuments
		case !slices.ContainsFunc(edits, func(edit document.Edit) bool { return !slices.Contains(chosen, edit) }):
			// Another finding's fix makes the same edits.
		case slices.ContainsFunc(edits, func(edit document.Edit) bool { return touches(edit, chosen) }):
			continue
		default:
			chosen = append(chosen, edits...)
		}
		fixed = append(fixed, finding)
	}
	content, ok := document.Apply(file.Data, chosen)
	if !ok {
		return nil, fmt.Errorf("%s: two fixes overlap; apply them manually", in.name)
	}
	return &fixedFile{file: file, content: content, fixed: fixed}, stillParses(file, content)
}

// fixFile writes the fixes of one file, and lists them.
func (c *checkOptions) fixFile(in *fixable) error {
	result, err := in.apply()
	if err == nil {
		err = rewrite(result.file, result.content)
	}
	if err != nil {
		return err
	}
	fixed := result.fixed
	slices.SortStableFunc(fixed, func(a, b verdict.Finding) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	for i := range fixed {
		at := fixed[i].Location
		outcome, open := "fixed", commentsOf(fixed[i].Fix, companions.OpenPrefix, "warning: the policy does not cover ")
		if open != "" {
			outcome = "incomplete fix"
		}
		_, err := fmt.Fprintf(c.Stderr, "%s: %s: %s [%s]\n%s%s", document.Position{File: at.File, Line: at.Line, Column: at.Column},
			outcome, fixed[i].Message, fixed[i].Rule, open, commentsOf(fixed[i].Fix, companions.WarningPrefix, "warning: "))
		if err != nil {
			return err
		}
	}
	return nil
}

// stillParses returns an error if fixes that are valid one by one give a file more syntax errors.
func stillParses(file *document.File, content []byte) error {
	errorsIn := func(file *document.File) (all []error) {
		for _, err := range document.ReadObjects(file, nil) {
			if err != nil {
				all = append(all, err)
			}
		}
		return all
	}
	if after := errorsIn(document.NewFile(file.Name, content)); len(after) > 0 && len(after) > len(errorsIn(file)) {
		return fmt.Errorf("%s was not changed, because the fixes would break it (%w); apply them manually", file.Name, after[0])
	}
	return nil
}

// commentsOf returns the comment lines with a prefix in the objects that a fix creates, with that
// prefix replaced.
func commentsOf(fix *verdict.Fix, prefix, replacement string) string {
	var all strings.Builder
	for _, edit := range fix.Edits {
		for line := range strings.Lines(edit.Text) {
			if comment, ok := strings.CutPrefix(line, prefix); ok {
				all.WriteString(replacement + comment)
			}
		}
	}
	return all.String()
}

// newDocuments returns the edits that create new objects, and their findings. Edits at the same
// offset are concatenated.
func newDocuments(file *document.File, findings []verdict.Finding) (edits []document.Edit, fixed []verdict.Finding) {
	for _, finding := range findings {
		if finding.Fix.Creates == nil {
			continue
		}
		for _, edit := range editsOf(file, finding.Fix) {
			if at := slices.IndexFunc(edits, func(other document.Edit) bool { return other.Start == edit.Start }); at >= 0 {
				edits[at].Text += edit.Text
			} else {
				edits = append(edits, edit)
			}
		}
		fixed = append(fixed, finding)
	}
	return edits, fixed
}

// editsOf converts the edits of a fix to byte offsets.
func editsOf(file *document.File, fix *verdict.Fix) []document.Edit {
	edits := make([]document.Edit, len(fix.Edits))
	for i, edit := range fix.Edits {
		edits[i] = document.Edit{Start: file.Offset(edit.Line, edit.Column), End: file.Offset(edit.EndLine, edit.EndColumn), Text: edit.Text}
	}
	return edits
}

// touches reports whether edit overlaps or is adjacent to any of others.
func touches(edit document.Edit, others []document.Edit) bool {
	return slices.ContainsFunc(others, func(other document.Edit) bool { return edit.Start <= other.End && other.Start <= edit.End })
}

// restrictFixes disables fixes that would edit a file outside the inputs, such as a context file, or
// one that cannot be edited, and those that would break a connection. uneditable has the reason, or "",
// for each input. A preview has no fixes at all.
func (c *checkOptions) restrictFixes(result *app.ReviewedInput, uneditable map[string]string) {
	preview := len(c.AssumeAmbient) > 0
	for i := range result.Report.Objects {
		findings := result.Report.Objects[i].Verdict.Findings
		for j := range findings {
			fix := findings[j].Fix
			if fix == nil || preview {
				findings[j].Fix = nil
				continue
			}
			reason, isInput := uneditable[fix.File]
			if !isInput {
				reason = "it is defined in " + fix.File + ", which is not one of the checked manifests; change it there"
			}
			if reason = cmp.Or(reason, c.refused[keyOfFix(&findings[j])]); reason != "" {
				findings[j].Fix = &verdict.Fix{File: fix.File, Refused: reason}
			}
		}
	}
}
