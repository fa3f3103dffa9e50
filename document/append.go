package document

import (
	"bytes"
	"errors"
	"strings"
)

// Append returns the edits that insert text as a new YAML document after doc.
func Append(doc *Document, text string) ([]Edit, error) {
	if doc.json {
		return nil, errors.New("cannot append a document to a JSON file: use sluice companions to write the object to a separate file")
	}
	newline, end := newlineOf(doc.File.Data), doc.End
	if doc.within != nil {
		end = doc.within.end
	}
	text = separator + "\n" + text
	if !bytes.HasSuffix(doc.File.Data[:end], []byte("\n")) {
		text = "\n" + text
	}
	return []Edit{{end, end, strings.ReplaceAll(text, "\n", newline)}}, nil
}

// newlineOf returns a file's line terminator.
func newlineOf(data []byte) string {
	if i := bytes.IndexByte(data, '\n'); i > 0 && data[i-1] == '\r' {
		return "\r\n"
	}
	return "\n"
}
