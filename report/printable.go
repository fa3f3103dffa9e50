package report

import (
	"strings"
	"unicode"
)

// printable replaces the characters that control a terminal or are invalid in XML, apart from line breaks.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && unicode.IsControl(r) || r == 0xFFFE || r == 0xFFFF {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// oneLine is printable without line breaks, so that a name from a manifest cannot forge a line of a report.
func oneLine(text string) string { return printable(strings.ReplaceAll(text, "\n", " ")) }
