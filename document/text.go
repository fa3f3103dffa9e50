package document

import (
	"bytes"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Text is a string value with the source position of each of its characters. It keeps no reference
// to its document. A Text without a source has only a Value.
type Text struct {
	Value string

	// at is the position where the value starts, before origin maps it.
	at     Position
	origin *Origin
	// literal is true for a literal block scalar, whose source lines are the value's lines plus
	// indentation.
	literal     bool
	indentation int
	// raw is the source text of any other value, or empty if it has none.
	raw string
}

// Text returns the Text of a string node. Its Value is empty for nil and for other kinds.
func (d *Document) Text(n *Node) Text {
	if n == nil {
		return Text{}
	}
	// Clone the value, which in JSON is a substring of the whole document.
	text := Text{Value: strings.Clone(n.Text()), origin: d.File.origin}
	if !n.Source.Written || n.Source.Replaced {
		text.at = d.File.position(d.offset(n))
		return text
	}
	start := n.Source.Start
	text.at = d.File.position(start)
	written := d.File.Data[start:min(n.Source.End, len(d.File.Data))]
	if bytes.HasPrefix(written, []byte("|")) && !newCursor(written, 0).oldBreaks {
		text.literal = true
		text.indentation, _ = blockIndentation(d.File.Data, start, text.Value)
		return text
	}
	text.raw = string(written)
	return text
}

// Decoded returns a Text for a value that n holds in encoded form, such as base64. All its
// positions are that of n.
func (d *Document) Decoded(n *Node, value string) Text { return Text{Value: value, at: d.Position(n)} }

// Start returns the position of the value's opening quote or block header.
func (t *Text) Start() Position { return t.origin.of(t.at) }

// Position returns the source position of a byte offset in Value. It is exact in a literal block
// scalar. Elsewhere it is exact except for whitespace, whose origin is lost through folding and
// escapes.
func (t *Text) Position(offset int) Position {
	switch {
	case t.literal:
		return t.origin.of(t.inBlock(offset))
	case t.raw != "":
		return t.origin.of(t.inRaw(offset))
	default:
		return t.Start()
	}
}

// inBlock maps the value's lines to the source lines after the header.
func (t *Text) inBlock(offset int) Position {
	before := t.Value[:min(max(offset, 0), len(t.Value))]
	start := strings.LastIndexByte(before, '\n') + 1
	return Position{
		File:   t.at.File,
		Line:   t.at.Line + 1 + strings.Count(before, "\n"),
		Column: t.indentation + utf8.RuneCountInString(before[start:]) + 1,
	}
}

// inRaw walks the value and its source in parallel, skipping whitespace that folding may change.
func (t *Text) inRaw(offset int) Position {
	raw := rawReader{text: t.raw}
	switch first := t.raw[0]; first {
	case '"', '\'':
		raw.quote, raw.offset = first, 1
	case '|', '>':
		raw.offset = lineEnd([]byte(t.raw), 0)
	}
	for at, want := range t.Value {
		if isFolded(want) {
			continue
		}
		place, found := raw.find(want)
		if !found {
			return t.at
		}
		if at >= offset {
			return t.rawPosition(place)
		}
	}
	return t.rawPosition(len(t.raw))
}

// rawPosition returns the position of an offset in raw.
func (t *Text) rawPosition(offset int) Position {
	before := t.raw[:min(offset, len(t.raw))]
	at := t.at
	if lines := strings.Count(before, "\n"); lines > 0 {
		at.Line, at.Column = at.Line+lines, 1
		before = before[strings.LastIndexByte(before, '\n')+1:]
	}
	at.Column += utf8.RuneCountInString(before)
	return at
}

// rawReader decodes the characters of a scalar's source text.
type rawReader struct {
	text   string
	offset int
	// quote is the enclosing quote character, or 0.
	quote byte
}

// find advances past the next occurrence of want and returns its offset.
func (r *rawReader) find(want rune) (offset int, found bool) {
	for r.offset < len(r.text) {
		start := r.offset
		if r.next() == want {
			return start, true
		}
	}
	return len(r.text), false
}

func (r *rawReader) next() rune {
	c, size := utf8.DecodeRuneInString(r.text[r.offset:])
	r.offset += size
	switch {
	case c == '\'' && r.quote == '\'':
		r.offset++ // skip the second of two quotes
	case c == '\\' && r.quote == '"' && r.offset < len(r.text):
		return r.escaped()
	}
	return c
}

// escapes holds the YAML and JSON escape sequences, except those for whitespace and for characters
// that stand for themselves.
var escapes = map[byte]rune{'0': 0, 'a': '\a', 'b': '\b', 'e': 0x1b, 'f': '\f', 'v': '\v', '_': 0xa0}

// escaped decodes the escape sequence after a backslash.
func (r *rawReader) escaped() rune {
	letter := r.text[r.offset]
	if digits := strings.IndexByte("..x.u...U", letter); letter != '.' && digits > 0 {
		return r.hexadecimal(digits)
	}
	if strings.IndexByte("nrtNLP", letter) >= 0 {
		r.offset++
		return ' ' // any whitespace will do, since it is not compared
	}
	if c, ok := escapes[letter]; ok {
		r.offset++
		return c
	}
	c, size := utf8.DecodeRuneInString(r.text[r.offset:])
	r.offset += size
	return c
}

// hexadecimal decodes a hex escape with the given number of digits, including the second half of a
// JSON surrogate pair.
func (r *rawReader) hexadecimal(digits int) rune {
	end := min(r.offset+1+digits, len(r.text))
	code, _ := strconv.ParseUint(r.text[r.offset+1:end], 16, 32)
	r.offset = end
	c := rune(code)
	if utf16.IsSurrogate(c) && strings.HasPrefix(r.text[end:], `\u`) {
		r.offset++
		c = utf16.DecodeRune(c, r.hexadecimal(digits))
	}
	return c
}
