package cli

import (
	"bytes"
	"encoding/json"
	"io"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/files/input"
)

// stream concatenates files into one YAML stream.
type stream struct {
	to io.Writer
	// several is true if there is more than one file.
	several bool
	// last is the last byte written, or zero before the first write.
	last byte
}

var separator = []byte("---")

func (s *stream) write(result *app.ReviewedInput) error {
	content := result.Content()
	if len(content) == 0 || result.Omitted {
		return nil
	}
	if s.several {
		content = separateJSON(content)
	}
	if s.last != 0 {
		// A byte order mark is only valid at the start of the stream.
		content = input.TrimMark(content)
		var between []byte
		if s.last != '\n' {
			between = append(between, '\n')
		}
		if !bytes.HasPrefix(content, separator) {
			between = append(append(between, separator...), '\n')
		}
		if _, err := s.to.Write(between); err != nil {
			return err
		}
	}
	if len(content) > 0 {
		s.last = content[len(content)-1]
	}
	_, err := s.to.Write(content)
	return err
}

func (s *stream) End() error { return nil }

// separateJSON inserts document separators between concatenated JSON objects. Combined with another
// file they are parsed as YAML, and kubectl reads only the first object of a document.
func separateJSON(content []byte) []byte {
	var all []byte
	if text := input.TrimMark(content); bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		content = text
	}
	decoder := json.NewDecoder(bytes.NewReader(content))
	for at := 0; ; {
		var object json.RawMessage
		if decoder.Decode(&object) != nil {
			return append(all, content[at:]...)
		}
		end := int(decoder.InputOffset())
		next := bytes.TrimLeft(content[end:], " \t\r\n")
		if !bytes.HasPrefix(next, []byte("{")) {
			return append(all, content[at:]...)
		}
		all = append(append(append(append(all, content[at:end]...), '\n'), separator...), '\n')
		at = len(content) - len(next)
	}
}
