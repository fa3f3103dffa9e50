package document

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/sluice-dev/sluice/internal/files/input"
)

// File is a named input. It is safe for concurrent use.
type File struct {
	// Name is the name used in messages: the path, or "-" for standard input.
	Name string
	// Data is the content in UTF-8, with invalid bytes preserved. It is never modified.
	Data []byte
	// encoding is the encoding before the conversion to UTF-8.
	encoding input.Encoding
	// origin is set if Data was generated from other files.
	origin *Origin

	// before is the number of lines that precede Data, if Data is one document of a larger file.
	before int
	// fragment is true for text embedded in a document, which need not be a Kubernetes object.
	fragment bool

	once  sync.Once
	lines []int
	// counts holds the number of characters before each chunk of Data. It is nil for ASCII.
	counts []int
	// kept caches the documents passed to Keep, sorted by offset. lists caches the Lists whose
	// items were passed.
	kept  []kept
	lists map[int]*items
}

// Origin maps a position in generated text to the position in a source file that it came from.
type Origin func(Position) Position

// NewGenerated returns a File for text that a tool such as kustomize generated. Its positions refer
// to the sources, so they cannot be used to edit it.
func NewGenerated(name string, data []byte, origin Origin) *File {
	return &File{Name: name, Data: data, origin: &origin}
}

// IsGenerated reports whether the file comes from NewGenerated.
func (f *File) IsGenerated() bool { return f.origin != nil }

func (o *Origin) of(at Position) Position {
	if o == nil {
		return at
	}
	return (*o)(at)
}

// Position is a file, line and column.
type Position struct {
	// File is the file name.
	File string
	// Line and Column are 1-based, and zero if unknown. Columns count characters.
	Line, Column int
}

// String returns file:line:column, omitting unknown parts.
func (p Position) String() string {
	switch {
	case p.File == "" && p.Line > 0:
		return fmt.Sprintf("line %d, column %d", p.Line, p.Column)
	case p.Line == 0:
		return p.File
	case p.Column == 0:
		return fmt.Sprintf("%s:%d", p.File, p.Line)
	default:
		return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
	}
}

// Position converts a byte offset in Data to a Position. For a generated file, that is the position
// in its source.
func (f *File) Position(offset int) Position { return f.origin.of(f.position(offset)) }

// position returns the line and column of an offset in Data itself.
func (f *File) position(offset int) Position {
	f.once.Do(f.index)
	offset = min(max(offset, 0), len(f.Data))
	line, found := slices.BinarySearch(f.lines, offset)
	if !found {
		line--
	}
	start := f.lines[line]
	if start == 0 && f.before == 0 && bytes.HasPrefix(f.Data[:offset], []byte(byteOrderMark)) {
		start = len(byteOrderMark)
	}
	return Position{File: f.Name, Line: f.before + line + 1, Column: f.characters(offset) - f.characters(start) + 1}
}

// Offset converts a 1-based line and character column to a byte offset in Data, at most its length.
func (f *File) Offset(line, column int) int {
	f.once.Do(f.index)
	if line -= f.before; line < 1 || line > len(f.lines) {
		return len(f.Data)
	}
	offset := f.lines[line-1]
	if offset == 0 && f.before == 0 && bytes.HasPrefix(f.Data, []byte(byteOrderMark)) {
		offset = len(byteOrderMark)
	}
	if f.counts == nil {
		return min(offset+max(column-1, 0), len(f.Data))
	}
	wanted := f.characters(offset) + max(column-1, 0)
	// Skip to the last chunk that starts at or before the wanted character.
	if next, _ := slices.BinarySearch(f.counts, wanted+1); next > 0 {
		offset = max(offset, (next-1)*chunkSize)
	}
	for left := wanted - f.characters(offset); offset < len(f.Data); offset++ {
		if isCharStart(f.Data, offset) {
			if left == 0 {
				break
			}
			left--
		}
	}
	return offset
}

// chunkSize is the interval, in bytes, at which character counts are precomputed. A dump of a whole
// cluster may be a single line of JSON.
const chunkSize = 4096

// characters returns the number of characters that start before offset.
func (f *File) characters(offset int) int {
	if f.counts == nil {
		return offset
	}
	whole := offset / chunkSize
	return f.counts[whole] + characters(f.Data, whole*chunkSize, offset)
}

// characters returns the number of characters that start in text[start:end].
func characters(text []byte, start, end int) (count int) {
	for offset := start; offset < end; offset++ {
		if text[offset] < utf8.RuneSelf || isCharStart(text, offset) {
			count++
		}
	}
	return count
}

// Line returns a 1-based line without its terminator, or nil if it is out of range.
func (f *File) Line(line int) []byte {
	f.once.Do(f.index)
	if line -= f.before; line < 1 || line > len(f.lines) {
		return nil
	}
	text := f.Data[f.lines[line-1]:]
	if line == 1 && f.before == 0 {
		text = bytes.TrimPrefix(text, []byte(byteOrderMark))
	}
	if end := bytes.IndexByte(text, '\n'); end >= 0 {
		text = text[:end]
	}
	return bytes.TrimSuffix(text, []byte("\r"))
}

// Excerpt returns up to reach bytes on each side of a column in a line, and that column's position
// within the excerpt.
func (f *File) Excerpt(line, column, reach int) (text []byte, at int) {
	text = f.Line(line)
	if column < 1 || len(text) <= reach {
		return toValidUTF8(text), column
	}
	place := min(f.Offset(line, column)-f.Offset(line, 1), len(text))
	start, end := max(place-reach, 0), min(place+reach, len(text))
	for start > 0 && !isCharStart(text, start) {
		start--
	}
	for end < len(text) && !isCharStart(text, end) {
		end++
	}
	return toValidUTF8(text[start:end]), characters(text, start, place) + 1
}

// index computes the line offsets and character counts.
func (f *File) index() {
	wide := !isASCII(f.Data)
	for offset, count := 0, 0; wide && offset <= len(f.Data); offset += chunkSize {
		f.counts = append(f.counts, count)
		count += characters(f.Data, offset, min(offset+chunkSize, len(f.Data)))
	}
	f.lines = append(make([]int, 0, bytes.Count(f.Data, []byte("\n"))+1), 0)
	for offset := 0; ; {
		next := bytes.IndexByte(f.Data[offset:], '\n')
		if next < 0 {
			return
		}
		offset += next + 1
		f.lines = append(f.lines, offset)
	}
}

// Document is one document in a file. The offsets of its nodes refer to File.Data.
type Document struct {
	File *File
	Root *Node
	// Start and End delimit the document within File.Data.
	Start, End int
	// Repeated holds an error for each duplicate mapping key. As in kubectl, the tree keeps the
	// last value.
	Repeated []error

	// json is true if the document was parsed as JSON.
	json bool
	// packed is the packed form, if Pack was called. original is the unmodified tree, which is
	// built on demand and is read-only.
	packed   *Packed
	original *Node
	// saved holds the originals of the nodes that Editors changed. It is nil unless Document.Editor
	// was used.
	saved map[*Node]*Node
	// within is the List that the document is an item of, or nil.
	within *items
	// repeats is shared by all trees of the document.
	repeats *repeats
}

// Position returns the position of n's value, or of its key if it is a mapping or sequence. For a
// node without a source it uses the nearest ancestor that has one.
func (d *Document) Position(n *Node) Position { return d.File.Position(d.offset(n)) }

func (d *Document) offset(n *Node) int {
	for ; n != nil; n = n.parent {
		if !n.Source.Written {
			continue
		}
		if n.Source.Key >= 0 && (n.Kind == Mapping || n.Kind == Sequence) {
			return n.Source.Key
		}
		return n.Source.Start
	}
	return d.Start
}

// SyntaxError is a parse error with its position.
type SyntaxError struct {
	Position Position
	Message  string
}

// Error returns the position and the message.
func (e *SyntaxError) Error() string { return e.Position.String() + ": " + e.Message }
