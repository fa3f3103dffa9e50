package report

import (
	"bytes"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/sluice-dev/sluice/verdict"
)

// excerptWidth is the maximum length of a source excerpt, in characters. Three fifths of it precede
// the position.
const excerptWidth = 100

// excerpt writes the source line of a finding, with a caret under the column.
func (f *Findings) excerpt(out *bytes.Buffer, file *File, at verdict.Location) {
	number := fmt.Sprintf("%6d | ", at.Line)
	width := excerptWidth
	if f.style.width > 0 {
		width = max(min(width, f.style.width-len(number)-2*len(omission)), 1)
	}
	text, column := file.Line(at)
	shown, caret := clipLine(text, column, width)
	if shown == "" {
		return
	}
	margin := strings.Repeat(" ", len(number)-len("| ")) + "| "
	put(out, f.style.faint(number), shown, "\n", f.style.faint(margin), strings.Repeat(" ", caret), f.style.bad("^"), "\n")
}

// omission marks the clipped part of a long line.
const omission = "..."

// clipLine returns up to width characters around a 1-based column, and the number of characters
// before that column in the result. Control characters are replaced.
func clipLine(line string, column, width int) (shown string, before int) {
	line = strings.Map(func(r rune) rune {
		switch {
		case r == '\t':
			return ' '
		case !unicode.IsPrint(r):
			return unicode.ReplacementChar
		default:
			return r
		}
	}, line)
	before = column - 1
	if length := utf8.RuneCountInString(line); strings.TrimSpace(line) == "" || before < 0 || before > length {
		return "", 0
	} else if length <= width {
		return line, before
	}
	text := []rune(line)
	from := min(max(before-width*3/5, 0), len(text)-width)
	to := from + width
	before -= from
	shown = string(text[from:to])
	if from > 0 {
		shown, before = omission+shown, before+len(omission)
	}
	if to < len(text) {
		shown += omission
	}
	return shown, before
}
