package document

import (
	"bytes"
	"slices"
	"unicode/utf8"
)

// cursor converts the YAML library's lines and character columns to byte offsets. It continues from
// the previous position, because starting over each time would be quadratic on a long single-line
// document.
type cursor struct {
	data []byte
	base int
	// lineStart and offset are the byte offsets of the current line and column.
	lineStart, offset int
	line, column      int
	// narrow is true if every character is one byte.
	narrow bool
	// oldBreaks is true if the document may contain YAML 1.1 line breaks other than \n and \r\n.
	oldBreaks bool
}

func newCursor(data []byte, base int) cursor {
	text := data[base:]
	narrow := isASCII(text)
	oldBreaks := bytes.IndexByte(text, '\r') >= 0 && bytes.Count(text, []byte("\r")) != bytes.Count(text, []byte("\r\n")) ||
		!narrow && slices.ContainsFunc([]string{"\u0085", "\u2028", "\u2029"}, func(c string) bool { return bytes.Contains(text, []byte(c)) })
	return cursor{data: data, base: base, lineStart: base, offset: base, line: 1, column: 1, narrow: narrow, oldBreaks: oldBreaks}
}

// find returns the offset of a position, at most the end of data. It is fastest when moving
// forward.
func (c *cursor) find(line, column int) int {
	if line < c.line {
		c.lineStart, c.offset, c.line, c.column = c.base, c.base, 1, 1
	}
	for c.line < line {
		if !c.nextLine() {
			return len(c.data)
		}
	}
	if c.narrow {
		c.offset, c.column = min(c.lineStart+column-1, len(c.data)), column
		return c.offset
	}
	if column < c.column {
		c.offset, c.column = c.lineStart, 1
	}
	for c.column < column && c.offset < len(c.data) {
		if c.data[c.offset] < utf8.RuneSelf {
			c.offset++
		} else {
			_, size := utf8.DecodeRune(c.data[c.offset:])
			c.offset += size
		}
		c.column++
	}
	return c.offset
}

// nextLine advances to the start of the next line, and returns false if there is none.
func (c *cursor) nextLine() bool {
	next := len(c.data)
	if i := bytes.IndexByte(c.data[c.offset:], '\n'); i >= 0 {
		next = c.offset + i + 1
	}
	if c.oldBreaks {
		next = afterBreak(c.data, c.offset)
	}
	if next == len(c.data) && (next == 0 || c.data[next-1] != '\n') && !c.oldBreaks {
		c.offset = next
		return false
	}
	if next == c.offset {
		return false
	}
	c.lineStart, c.offset = next, next
	c.line++
	c.column = 1
	return true
}

// afterBreak returns the offset after the next YAML 1.1 line break.
func afterBreak(data []byte, offset int) int {
	for offset < len(data) {
		r, size := utf8.DecodeRune(data[offset:])
		offset += size
		switch r {
		case '\n', '\u0085', '\u2028', '\u2029':
			return offset
		case '\r':
			if offset < len(data) && data[offset] == '\n' {
				offset++
			}
			return offset
		}
	}
	return offset
}
