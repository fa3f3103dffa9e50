package report

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"github.com/jstemmer/go-junit-report/v2/junit"

	"github.com/sluice-dev/sluice/verdict"
)

// JUnit writes findings as JUnit XML. Each file is a suite, each finding that fails the run is a
// failed test, and each object without such a finding is a passed test.
type JUnit struct {
	to    io.Writer
	rules Rules
	fails func(*verdict.Finding) bool
	begun bool
}

// NewJUnit returns a JUnit. fails selects the findings that become failed tests;
// the others appear in the output of a passed test.
func NewJUnit(to io.Writer, rules Rules, fails func(*verdict.Finding) bool) *JUnit {
	return &JUnit{to: to, rules: rules, fails: fails}
}

// Write writes the suite of one file, if it has recognized objects or unreadable documents.
func (j *JUnit) Write(file File) error {
	var out bytes.Buffer
	j.begin(&out)
	suite := junit.Testsuite{Name: printable(file.Name), Time: "0"}
	for i := range file.Objects {
		if file.Objects[i].Recognised {
			j.object(&suite, &file.Objects[i])
		}
	}
	for range file.Unusable {
		suite.AddTestcase(junit.Testcase{Name: "is readable", Classname: suite.Name, Error: &junit.Result{
			Message: "a document could not be read; see standard error for details", Type: "unusable",
		}})
	}
	for i := range file.Unread {
		suite.Name = unreadRule
		test := junit.Testcase{Name: printable(file.Unread[i].File + ": " + file.Unread[i].Message), Classname: unreadRule}
		if result := (&junit.Result{Message: printable(file.Unread[i].String())}); file.UnreadFails {
			test.Error = result
		} else {
			test.Skipped = result
		}
		suite.AddTestcase(test)
	}
	if suite.Tests > 0 {
		encoder := xml.NewEncoder(&out)
		encoder.Indent("  ", "  ")
		if err := encoder.EncodeElement(suite, xml.StartElement{Name: xml.Name{Local: "testsuite"}}); err != nil {
			return err
		}
		out.WriteByte('\n')
	}
	_, err := out.WriteTo(j.to)
	return err
}

func (j *JUnit) begin(out *bytes.Buffer) {
	if !j.begun {
		j.begun = true
		out.WriteString(xml.Header + "<testsuites name=\"sluice check\">\n")
	}
}

func (j *JUnit) object(suite *junit.Testsuite, object *Object) {
	failed := false
	var output strings.Builder
	findings := findingsOf(object)
	for i := range findings {
		finding := &findings[i]
		at := fmt.Sprintf("%s:%d:%d: %s", finding.File, finding.Line, finding.Column, finding.Severity)
		text := at + ": " + finding.Message + " [" + finding.Rule + "]\n" + placeOf(finding) + "\n"
		if !j.fails(finding) {
			output.WriteString(text)
			continue
		}
		failed = true
		if fix := j.rules.fix(finding); fix != "" {
			text += "fix: " + fix + "\n"
		}
		suite.AddTestcase(junit.Testcase{
			Name: printable(finding.Rule + ", " + placeOf(finding)), Classname: suite.Name,
			Failure: &junit.Result{Message: printable(finding.Message), Type: string(finding.Severity), Data: printable(text)},
		})
	}
	if failed && output.Len() == 0 {
		return
	}
	test := junit.Testcase{Name: printable(object.Object.String()), Classname: suite.Name}
	if output.Len() > 0 {
		test.SystemOut = &junit.Output{Data: printable(output.String())}
	}
	suite.AddTestcase(test)
}

// Flush ends the document.
func (j *JUnit) Flush() error {
	var out bytes.Buffer
	j.begin(&out)
	out.WriteString("</testsuites>\n")
	_, err := out.WriteTo(j.to)
	return err
}
