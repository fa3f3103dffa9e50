package report

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/url"
	"path"
	"path/filepath"
	"strings"

	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"

	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/verdict"
)

// SARIF writes findings as a SARIF 2.1.0 log. Each rule has its ID and documentation, and each
// result its location in the file and in the object. Results are streamed, followed by the rules
// that reported them.
// https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html
type SARIF struct {
	to       io.Writer
	version  string
	rules    Rules
	results  list
	pages    []*sarif.ReportingDescriptor
	indices  map[string]int
	seen     repeats
	unusable int
	// notifications holds what was not read or not decided.
	notifications []*sarif.Notification
}

// NewSARIF returns a SARIF. version is Sluice's version.
func NewSARIF(to io.Writer, version string, rules Rules) *SARIF {
	return &SARIF{to: to, version: version, rules: rules, results: list{indent: "      "}, indices: map[string]int{}, seen: repeats{}}
}

// openSARIF precedes the first result.
const openSARIF = `{
  "$schema": "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json",
  "version": "2.1.0",
  "runs": [
    {
      "language": "en-US",
      "newlineSequences": ["\r\n", "\n"],
      "columnKind": "unicodeCodePoints",
      "results": [`

// The keys in a result's partialFingerprints. Consumers compare the latest version that both results
// have, so existing alerts stay matched by the first.
const (
	sarifFingerprint = "sluice/v1"
	sarifIdentity    = "sluice/v2"
)

// fingerprints returns a finding's partialFingerprints.
func (s *SARIF) fingerprints(finding *verdict.Finding) map[string]string {
	all := map[string]string{sarifFingerprint: s.seen.unique(finding.Fingerprint)}
	if finding.About != "" {
		sum := sha256.Sum256([]byte(finding.Rule + "\x00" + finding.Object.String() + "\x00" + string(finding.About)))
		all[sarifIdentity] = s.seen.unique(hex.EncodeToString(sum[:16]))
	}
	return all
}

// sarifLevels maps severities to SARIF levels.
var sarifLevels = map[verdict.Severity]string{verdict.Error: sarif.LevelError, verdict.Warning: sarif.LevelWarning, verdict.Info: sarif.LevelNote}

// Write writes the findings of one file.
func (s *SARIF) Write(file File) error {
	s.unusable += file.Unusable
	for i := range file.Unread {
		item, level := &file.Unread[i], sarif.LevelWarning
		if file.UnreadFails {
			level, s.unusable = sarif.LevelError, s.unusable+1
		}
		place := sarif.NewPhysicalLocation().WithArtifactLocation(sarif.NewArtifactLocation().WithURI(fileURI(item.File))).WithRegion(sarif.NewRegion().WithStartLine(max(item.Line, 1)))
		s.notifications = append(s.notifications, sarif.NewNotification().WithLevel(level).WithMessage(sarif.NewTextMessage(item.Text())).
			WithLocations([]*sarif.Location{sarif.NewLocation().WithPhysicalLocation(place)}))
	}
	for i := range file.Objects {
		findings := findingsOf(&file.Objects[i])
		for j := range findings {
			if err := s.results.add(s.result(&findings[j])); err != nil {
				return err
			}
		}
	}
	return s.results.drain(s.to, openSARIF)
}

func (s *SARIF) result(finding *verdict.Finding) *sarif.Result {
	region := sarif.NewRegion().WithStartLine(max(finding.Line, 1)).WithStartColumn(max(finding.Column, 1))
	object := sarif.NewLogicalLocation().WithFullyQualifiedName(finding.Object.String() + ", " + finding.Path).WithKind("member")
	if finding.Within != "" {
		object.WithDecoratedName(finding.Within)
	}
	location := sarif.NewLocation().
		WithPhysicalLocation(sarif.NewPhysicalLocation().
			WithArtifactLocation(sarif.NewArtifactLocation().WithURI(fileURI(finding.File))).WithRegion(region)).
		WithLogicalLocations([]*sarif.LogicalLocation{object})
	result := sarif.NewRuleResult(finding.Rule).
		WithLevel(sarifLevels[finding.Severity]).
		WithMessage(sarif.NewTextMessage(finding.Message)).
		WithLocations([]*sarif.Location{location}).
		WithPartialFingerprints(s.fingerprints(finding))
	result.RuleIndex = s.index(finding.Rule)
	if fix := finding.Fix; fix != nil && fix.Refused == "" {
		result.WithFixes([]*sarif.Fix{sarifFix(fix, s.rules.fix(finding))})
	}
	return result
}

// sarifFix converts the edits that check --fix would make.
func sarifFix(fix *verdict.Fix, description string) *sarif.Fix {
	replacements := make([]*sarif.Replacement, len(fix.Edits))
	for i, edit := range fix.Edits {
		region := sarif.NewRegion().WithStartLine(edit.Line).WithStartColumn(edit.Column).WithEndLine(edit.EndLine).WithEndColumn(edit.EndColumn)
		replacements[i] = sarif.NewReplacement().WithDeletedRegion(region)
		if edit.Text != "" {
			replacements[i].WithInsertedContent(sarif.NewArtifactContent().WithText(edit.Text))
		}
	}
	change := sarif.NewArtifactChange().
		WithArtifactLocation(sarif.NewArtifactLocation().WithURI(fileURI(fix.File))).WithReplacements(replacements)
	return sarif.NewFix().WithDescription(sarif.NewTextMessage(description)).WithArtifactChanges([]*sarif.ArtifactChange{change})
}

// fileURI converts a file name to a URI. A relative name stays relative to the working directory.
func fileURI(name string) string {
	name = path.Clean(filepath.ToSlash(name))
	if strings.HasPrefix(name, "/") {
		return (&url.URL{Scheme: "file", Path: name}).String()
	}
	return (&url.URL{Path: name}).String()
}

// index returns a rule's index in the log's rule list, adding the rule if it is new.
func (s *SARIF) index(id string) int {
	at, known := s.indices[id]
	if !known {
		at = len(s.pages)
		s.indices[id] = at
		s.pages = append(s.pages, descriptor(id, s.rules(id)))
	}
	return at
}

// descriptor converts a rule's documentation to a SARIF rule.
func descriptor(id string, rule policies.Rule) *sarif.ReportingDescriptor {
	configuration := sarif.NewReportingConfiguration().WithLevel(sarifLevels[rule.Severity])
	page := sarif.NewReportingDescriptor().WithID(id).WithName(camel(id)).WithDefaultConfiguration(configuration)
	if rule.ID == "" {
		return page
	}
	tags := sarif.NewPropertyBag()
	tags.Add("tags", []string{rule.Group, "istio", "kafka"})
	text, markdown := help(&rule)
	page.WithShortDescription(multiformat(rule.Title, "")).
		WithFullDescription(multiformat(rule.Description, "")).
		WithHelp(multiformat(text, markdown)).
		WithProperties(tags)
	if rule.Source != "" {
		page.WithHelpURI(rule.Source)
	}
	return page
}

func multiformat(text, markdown string) *sarif.MultiformatMessageString {
	message := sarif.NewMultiformatMessageString().WithText(text)
	if markdown != "" {
		message.WithMarkdown(markdown)
	}
	return message
}

// camel converts an ID to a SARIF rule name: mesh/host-port becomes MeshHostPort.
func camel(id string) string {
	var name strings.Builder
	for word := range strings.FieldsFuncSeq(id, func(r rune) bool { return r == '/' || r == '-' }) {
		name.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	return name.String()
}

// help formats a rule's documentation as plain text and as Markdown.
func help(rule *policies.Rule) (text, markdown string) {
	var plain, marked strings.Builder
	for _, section := range []struct {
		heading, body string
		verbatim      bool
	}{
		{"", rule.Description, false}, {"Symptom", rule.Symptom, true}, {"Cause", rule.Cause, false},
		{"Fix", rule.Fix, false}, {"Versions", rule.Versions, false},
	} {
		if section.body == "" {
			continue
		}
		if section.heading != "" {
			fmt.Fprintf(&plain, "\n%s:\n", section.heading)
			fmt.Fprintf(&marked, "\n## %s\n\n", section.heading)
		}
		plain.WriteString(section.body + "\n")
		if section.verbatim {
			fmt.Fprintf(&marked, "```text\n%s\n```\n", section.body)
		} else {
			marked.WriteString(section.body + "\n")
		}
	}
	return plain.String(), marked.String()
}

// Flush writes the invocation, the tool and its rules.
func (s *SARIF) Flush() error {
	if err := s.results.drain(s.to, openSARIF); err != nil {
		return err
	}
	driver := sarif.NewToolComponent().WithName("sluice").WithInformationURI("https://github.com/sluice-dev/sluice").WithVersion(s.version)
	if s.pages != nil {
		driver.WithRules(s.pages)
	}
	tool, err := encode(sarif.NewTool().WithDriver(driver), "      ")
	if err != nil {
		return err
	}
	invocation := sarif.NewInvocation().WithExecutionSuccessful(s.unusable == 0)
	if s.notifications != nil {
		invocation.WithToolExecutionNotifications(s.notifications)
	}
	invocations, err := encode([]*sarif.Invocation{invocation}, "      ")
	if err != nil {
		return err
	}
	var out bytes.Buffer
	fmt.Fprintf(&out, "%s,\n      \"invocations\": %s,\n      \"tool\": %s\n    }\n  ]\n}\n", s.results.end(), invocations, tool)
	_, err = out.WriteTo(s.to)
	return err
}
