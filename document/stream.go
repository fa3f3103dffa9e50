package document

import (
	"bytes"
	"iter"

	"github.com/sluice-dev/sluice/internal/files/input"
)

// Read yields the documents of a YAML or JSON stream in order. A malformed document yields a
// *SyntaxError, and reading continues after it. Empty documents are skipped.
//
// Parsing follows kubectl:
//
//   - Every line that starts with --- separates YAML documents.
//   - A stream that starts with { is a sequence of JSON objects for as long as it is valid JSON.
//   - Scalars are resolved as in YAML 1.1.
//   - An item of a typed list, such as a PodList, gets the list's apiVersion and kind.
//   - Invalid UTF-8 becomes U+FFFD.
//   - The last of several duplicate keys wins, and Document.Repeated reports it.
//
// Unlike kubectl, Read reports content after the end of a document.
func Read(file *File) iter.Seq2[*Document, error] {
	return func(yield func(*Document, error) bool) {
		s := stream{file: file, yield: yield}
		s.read(nil)
	}
}

// ReadObjects is like Read, but yields each item of a List as a separate document. YAML documents
// whose text wanted rejects are skipped without parsing, and a JSON stream is accepted or skipped
// as a whole. A nil wanted accepts everything.
func ReadObjects(file *File, wanted func(text []byte) bool) iter.Seq2[*Document, error] {
	return func(yield func(*Document, error) bool) {
		s := stream{file: file, yield: yield, splitLists: true}
		s.read(wanted)
	}
}

// stream is the unread part of a file.
type stream struct {
	file   *File
	offset int
	yield  func(*Document, error) bool
	// splitLists is true if List items are yielded as separate documents.
	splitLists bool
}

func (s *stream) read(wanted func(text []byte) bool) {
	data := s.file.Data
	if text := trimSpace(input.TrimMark(data)); bytes.HasPrefix(text, []byte("{")) {
		if wanted != nil && !wanted(data) {
			return
		}
		if list := s.file.lists[len(data)-len(text)]; s.splitLists && list != nil && len(trimSpace(data[list.end:])) == 0 {
			list.each(s.yield)
			return
		}
		if !s.readJSON() {
			return
		}
	}
	for s.offset < len(data) {
		start, end, err := s.next()
		if (wanted == nil || wanted(data[start:end])) && !s.readNext(start, end, err) {
			return
		}
	}
}

// readNext yields the content of one YAML document. err is the error from its separator line, if
// any.
func (s *stream) readNext(start, end int, err error) (more bool) {
	if known := s.file.known(start); known != nil {
		return s.yield(known.in(s.file, start), nil)
	}
	if s.splitLists && err == nil {
		list := s.file.lists[start]
		if list == nil {
			list = readItems(s.file, start, end)
		}
		if list != nil {
			return list.each(s.yield)
		}
	}
	var doc *Document
	if err == nil {
		doc, err = readYAML(s.file, start, end)
	}
	return doc == nil && err == nil || s.yield(doc, err)
}

// separator starts the line between two YAML documents.
const separator = "---"

// next returns the range of the next YAML document, excluding its separator line.
func (s *stream) next() (start, end int, err error) {
	data := s.file.Data
	start = s.offset
	if bytes.HasPrefix(data[start:], []byte(separator)) {
		end := lineEnd(data, start)
		rest := bytes.TrimLeft(data[start+len(separator):end], " \t\r")
		if len(rest) > 0 && rest[0] != '#' {
			err = &SyntaxError{s.file.Position(end - len(rest)), "only a comment may follow --- on its line"}
		}
		start = min(end+1, len(data))
	}
	if s.offset = lineWith(data, start, separator); s.offset < 0 {
		s.offset = len(data)
	}
	return start, s.offset, err
}

// readJSON yields the leading JSON objects of the stream and leaves the rest to be parsed as YAML.
// It returns false if the consumer stops early.
func (s *stream) readJSON() (more bool) {
	data := s.file.Data
	text := input.TrimMark(data)
	reader := newJSONReader(s.file, len(data)-len(text), text)
	defer reader.close()
	for count := 0; ; count++ {
		s.offset = len(data) - len(trimSpace(data[reader.offset():]))
		if s.offset == len(data) {
			return true
		}
		reader.nodes, reader.before = 0, 0
		if s.splitLists {
			reader.items = &items{start: s.offset}
		}
		root, err := reader.value(nil, 0)
		if err == nil {
			if !s.yieldJSON(root, reader.items) {
				return false
			}
			continue
		}
		start := s.offset
		if count > 0 && bytes.HasPrefix(data[start:], []byte(separator)) {
			return true
		}
		// This may still be a YAML flow mapping. kubectl rules that out after two consecutive JSON
		// objects.
		_, end, _ := s.next()
		if reader.notJSON && count < 2 {
			doc, yamlErr := readYAML(s.file, start, end)
			if yamlErr == nil {
				return doc == nil || s.yield(doc, nil)
			}
			if !looksLikeJSON(data[start:end]) {
				err = yamlErr
			}
		}
		return s.yield(nil, err)
	}
}

// yieldJSON yields an object or, for a List, its items.
func (s *stream) yieldJSON(root *Node, list *items) (more bool) {
	if list != nil && len(list.documents) > 0 {
		if list.end = root.Source.End; root.Get("kind").Text() == listKind {
			return list.each(s.yield)
		}
		holder := root.Get("items")
		holder.Children = list.reassemble(holder)
	}
	doc, err := newDocument(s.file, root, s.offset, root.Source.End)
	if doc != nil {
		doc.json = true
	}
	return s.yield(doc, err)
}

// looksLikeJSON distinguishes malformed JSON from a YAML flow mapping, so that the error refers to
// the right format.
func looksLikeJSON(data []byte) bool {
	if !bytes.HasPrefix(data, []byte("{")) {
		return false
	}
	inside := trimSpace(data[1:])
	return len(inside) > 0 && inside[0] == '"'
}

// newDocument returns a Document for a tree, which must be a mapping.
func newDocument(file *File, root *Node, start, end int) (*Document, error) {
	if root.Kind == Mapping {
		implyTypes(root)
		return &Document{File: file, Root: root, Start: start, End: end, repeats: &repeats{}}, nil
	}
	expected, found := "an object with apiVersion and kind", root.Kind.String()
	if file.fragment {
		expected = "an object"
	}
	if root.Kind == Sequence {
		found = "list"
	}
	return nil, &SyntaxError{file.Position(root.Source.Start), "expected " + expected + ", found a " + found}
}

func trimSpace(data []byte) []byte { return bytes.TrimLeft(data, " \t\r\n") }

// lineWith returns the offset of the first line at or after offset that starts with text, or -1.
// Searching for a newline plus text would be slower, because newlines are so frequent.
func lineWith(data []byte, offset int, text string) int {
	for offset < len(data) {
		if data[offset] == text[0] && bytes.HasPrefix(data[offset:], []byte(text)) {
			return offset
		}
		offset = lineEnd(data, offset) + 1
	}
	return -1
}

// lineEnd returns the offset of the next newline at or after offset, or len(data).
func lineEnd(data []byte, offset int) int {
	if i := bytes.IndexByte(data[offset:], '\n'); i >= 0 {
		return offset + i
	}
	return len(data)
}
