package report

import (
	"strings"
	"unicode/utf8"
)

// Fill rewraps text into lines of at most limit characters. Longer words are not broken.
func Fill(text string, limit int) string {
	var out strings.Builder
	width := 0
	for word := range strings.FieldsSeq(text) {
		length := utf8.RuneCountInString(word)
		switch {
		case width == 0:
		case width+1+length > limit:
			out.WriteByte('\n')
			width = 0
		default:
			out.WriteByte(' ')
			width++
		}
		out.WriteString(word)
		width += length
	}
	return out.String()
}
