package document

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"
)

// MaxDepth limits the nesting of a document, which bounds recursion on hostile input. Kubernetes
// objects stay below 40.
const MaxDepth = 512

// MaxNodes limits the values in one document or, in files, in one List item. Aliases count each
// time they are used. An object at the API server's 3 MiB limit has fewer than 400,000.
const MaxNodes = 1_000_000

// ParseJSON parses exactly one JSON value. Node offsets refer to data. It returns a *SyntaxError
// without a file name for malformed JSON, invalid UTF-8, duplicate keys, and input that exceeds
// MaxDepth or MaxNodes.
func ParseJSON(data []byte) (*Node, error) { return ParseJSONWithin(data, MaxNodes) }

// ParseJSONWithin is like ParseJSON with a custom node limit, for callers with less memory. A node
// takes about 130 bytes.
func ParseJSONWithin(data []byte, nodes int) (*Node, error) {
	if offset := invalidUTF8(data); offset < len(data) {
		return nil, &SyntaxError{(&File{Data: data}).Position(offset), "invalid UTF-8"}
	}
	return parseJSON(data, nodes)
}

// parseJSON is like ParseJSONWithin, but replaces invalid UTF-8 with U+FFFD.
func parseJSON(data []byte, nodes int) (*Node, error) {
	reader := newJSONReader(&File{Data: data}, 0, data)
	reader.limit = nodes
	defer reader.close()
	root, err := reader.value(nil, 0)
	if err != nil {
		return nil, err
	}
	end := reader.tokenStart()
	if _, err := reader.decoder.ReadToken(); !errors.Is(err, io.EOF) {
		return nil, reader.syntaxError(end, "unexpected content after the JSON value")
	}
	return root, nil
}

// jsonReader builds nodes from jsontext tokens.
type jsonReader struct {
	file *File
	// base is the offset of the decoder's input in the file.
	base int
	// text is the input. Strings without escapes are substrings of it, which avoids allocations.
	text    string
	decoder *jsontext.Decoder
	slab    slab
	// stray is true if the input has invalid UTF-8.
	stray bool
	// open holds the children of the containers that are still open.
	open []*Node
	// nodes counts the values read, up to limit. before is the count at the start of the current
	// List item.
	nodes, limit, before int
	// items, if not nil, collects the items of a List as separate documents. listed is true while
	// the items field is being read.
	items  *items
	listed bool
	// notJSON is true after an error that shows that the input is not JSON, as opposed to JSON that
	// is rejected.
	notJSON bool
}

// decoders pools decoders, which allocate key sets for each open object.
var decoders = sync.Pool{New: func() any { return new(jsontext.Decoder) }}

// maxPooledInput is the input size up to which a decoder is reused. Larger inputs could leave it
// holding a lot of memory.
const maxPooledInput = 1 << 20

func newJSONReader(file *File, base int, data []byte) *jsonReader {
	decoder := decoders.Get().(*jsontext.Decoder)
	stray := !utf8.Valid(data)
	decoder.Reset(bytes.NewBuffer(data), jsontext.AllowInvalidUTF8(stray))
	return &jsonReader{
		file: file, base: base, text: string(data), decoder: decoder, limit: maxListNodes, slab: newSlab(len(data)), stray: stray,
	}
}

// close releases the reader. The parsed tree stays valid.
func (r *jsonReader) close() {
	if len(r.text) < maxPooledInput {
		r.decoder.Reset(bytes.NewBuffer(nil))
		decoders.Put(r.decoder)
	}
	r.decoder = nil
}

func (r *jsonReader) offset() int { return r.base + int(r.decoder.InputOffset()) }

// tokenStart returns the offset of the next token. The decoder only reports where the previous one
// ended.
func (r *jsonReader) tokenStart() int {
	for offset := int(r.decoder.InputOffset()); offset < len(r.text); offset++ {
		switch r.text[offset] {
		case ' ', '\t', '\r', '\n', ':', ',':
		default:
			return r.base + offset
		}
	}
	return r.base + len(r.text)
}

func (r *jsonReader) syntaxError(offset int, message string) *SyntaxError {
	return &SyntaxError{Position: r.file.Position(offset), Message: message}
}

// fail converts a jsontext error to a SyntaxError.
func (r *jsonReader) fail(err error) error {
	r.notJSON = true
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return r.syntaxError(r.base+len(r.text), "unexpected end of JSON input")
	}
	syntactic, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok {
		return r.syntaxError(r.offset(), err.Error())
	}
	offset := int(syntactic.ByteOffset)
	message := strings.TrimPrefix(syntactic.Err.Error(), "jsontext: ")
	switch {
	case errors.Is(syntactic.Err, jsontext.ErrDuplicateName):
		r.notJSON = false
		message = "duplicate key " + syntactic.JSONPointer.LastToken()
	case strings.Contains(message, " at start of ") && strings.HasPrefix(r.text[offset:], ","):
		message = "unexpected comma: a value is missing before or after it"
	case strings.Contains(message, " at start of "):
		message = "expected a key or a value"
	case strings.Contains(message, " after object name"):
		message = "expected \":\" after the key"
	case strings.Contains(message, " after object value"):
		message = "expected \",\" or \"}\""
	case strings.Contains(message, " after array element"):
		message = "expected \",\" or \"]\""
	case strings.Contains(message, " in literal "):
		message = "expected true, false or null; strings need double quotes"
	}
	return r.syntaxError(r.base+offset, message)
}

func (r *jsonReader) value(parent *Node, depth int) (*Node, error) {
	kind := r.decoder.PeekKind()
	start := r.tokenStart()
	token, err := r.decoder.ReadToken()
	if err != nil {
		return nil, r.fail(err)
	}
	if depth > MaxDepth {
		return nil, r.syntaxError(start, errTooDeep)
	}
	if depth == 2 && parent.Kind == Sequence {
		r.before = r.nodes
	}
	if r.nodes++; r.nodes > r.limit || r.nodes-r.before > MaxNodes {
		return nil, r.syntaxError(start, errTooMany(min(r.limit, MaxNodes)))
	}
	n := r.slab.node()
	n.parent = parent
	n.Source = Source{Key: -1, Start: start, End: r.offset(), Written: true}
	switch kind {
	case '{', '[':
		n.Source.Flow = true
		if kind == '{' {
			n.Kind = Mapping
		} else {
			n.Kind = Sequence
		}
		if err := r.children(n, depth); err != nil {
			return nil, err
		}
	case '"':
		n.Kind, n.Value = String, r.string(start, token)
	case '0':
		n.Kind, n.Value = Number, r.text[start-r.base:n.Source.End-r.base]
	case 't', 'f':
		n.Kind, n.Value = Bool, token.String()
	case 'n':
		n.Kind = Null
	default:
		r.notJSON = true
		return nil, r.syntaxError(start, "expected a value")
	}
	n.Source.after = n.Source.End
	return n, nil
}

// string returns the value of the string token at start.
func (r *jsonReader) string(start int, token jsontext.Token) string {
	literal := r.text[start-r.base+1 : r.decoder.InputOffset()-1]
	if strings.IndexByte(literal, '\\') < 0 && !r.stray {
		return literal
	}
	return token.String()
}

func (r *jsonReader) children(n *Node, depth int) error {
	first, apart := len(r.open), depth == 1 && n.Kind == Sequence && r.listed
	for {
		switch r.decoder.PeekKind() {
		case '}', ']':
			if _, err := r.decoder.ReadToken(); err != nil {
				return r.fail(err)
			}
			n.Source.End = r.offset()
			n.Children = append(r.slab.list(len(r.open)-first), r.open[first:]...)
			r.open = r.open[:first]
			return nil
		}
		key, keyStart := "", -1
		if n.Kind == Mapping {
			keyStart = r.tokenStart()
			token, err := r.decoder.ReadToken()
			if err != nil {
				return r.fail(err)
			}
			key = r.string(keyStart, token)
		}
		if depth == 0 {
			r.listed = r.items != nil && key == "items"
		}
		child, err := r.value(n, depth+1)
		if err != nil {
			return err
		}
		child.Key, child.Source.Key = key, keyStart
		if apart && r.items != nil {
			if r.items.add(&Document{File: r.file, Root: child, Start: child.Source.Start, End: child.Source.End, json: true}) {
				continue
			}
			child.parent = n
			r.open, r.items = append(r.open, r.items.reassemble(n)...), nil
		}
		r.open = append(r.open, child)
	}
}
