package report

import (
	"bytes"
	"encoding/json"
	"io"

	"github.com/sluice-dev/sluice/internal/findings/baseline"
	"github.com/sluice-dev/sluice/verdict"
)

// JSON writes one object with the keys findings, changes, skips, unread and summary,
// each list in the order of the input. Findings are streamed; the other lists are held,
// encoded, until Flush.
type JSON struct {
	to             io.Writer
	findings       list
	changes, skips list
	unread         list
	summary        Summary
}

// NewJSON returns a writer of JSON.
func NewJSON(to io.Writer) *JSON {
	inside := list{indent: "  "}
	return &JSON{to: to, findings: inside, changes: inside, skips: inside, unread: inside, summary: NewSummary()}
}

// list incrementally encodes an indented JSON array.
type list struct {
	bytes.Buffer
	// indent is the indentation of the closing bracket.
	indent string
	items  int
	begun  bool
}

func (l *list) add(item any) error {
	text, err := encode(item, l.indent+"  ")
	if err != nil {
		return err
	}
	if l.items++; l.items > 1 {
		l.WriteByte(',')
	}
	l.WriteString("\n" + l.indent + "  ")
	l.Write(text)
	return nil
}

// drain writes the items added since the last call. The first call writes opening before them.
func (l *list) drain(to io.Writer, opening string) error {
	if !l.begun {
		l.begun = true
		if _, err := io.WriteString(to, opening); err != nil {
			return err
		}
	}
	_, err := l.WriteTo(to)
	return err
}

// end returns the text that closes the array.
func (l *list) end() string {
	if l.items == 0 {
		return "]"
	}
	return "\n" + l.indent + "]"
}

// encode returns value as indented JSON. Unlike json.MarshalIndent, it does not escape "<" and "&".
func encode(value any, prefix string) ([]byte, error) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent(prefix, "  ")
	if err := encoder.Encode(value); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(text.Bytes(), []byte("\n")), nil
}

// Write writes the findings of one file and buffers its changes and skips.
func (j *JSON) Write(file File) error {
	j.summary.Add(file)
	for _, object := range file.Objects {
		if err := j.add(object.Verdict, file.Environments); err != nil {
			return err
		}
	}
	for i := range file.Unread {
		if err := j.unread.add(&file.Unread[i]); err != nil {
			return err
		}
	}
	return j.findings.drain(j.to, openFindings)
}

// openFindings precedes the first finding.
const openFindings = "{\n  \"findings\": ["

func (j *JSON) add(result verdict.Verdict, environments map[verdict.Finding][]baseline.Occurrence) error {
	for _, finding := range result.Findings {
		if err := j.findings.add(baseline.Entry{Finding: finding, Environments: environments[finding]}); err != nil {
			return err
		}
	}
	for _, change := range result.Changes {
		if err := j.changes.add(change); err != nil {
			return err
		}
	}
	for _, skip := range result.Skips {
		if err := j.skips.add(skip); err != nil {
			return err
		}
	}
	return nil
}

// Flush writes the buffered changes and skips, and the summary.
func (j *JSON) Flush() error {
	if err := j.findings.drain(j.to, openFindings); err != nil {
		return err
	}
	var out bytes.Buffer
	out.WriteString(j.findings.end())
	out.WriteString(",\n  \"changes\": [")
	out.Write(j.changes.Bytes())
	out.WriteString(j.changes.end())
	out.WriteString(",\n  \"skips\": [")
	out.Write(j.skips.Bytes())
	out.WriteString(j.skips.end())
	out.WriteString(",\n  \"unread\": [")
	out.Write(j.unread.Bytes())
	out.WriteString(j.unread.end())
	summary, err := encode(j.summary, "  ")
	if err != nil {
		return err
	}
	out.WriteString(",\n  \"summary\": ")
	out.Write(summary)
	out.WriteString("\n}\n")
	_, err = out.WriteTo(j.to)
	return err
}
