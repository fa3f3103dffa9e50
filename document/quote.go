package document

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

// quote formats a string so that every YAML version parses it back unchanged. It avoids quotes
// where possible, and uses single quotes where that saves escapes, as for embedded JSON.
func quote(text string) string {
	switch {
	case isPlain(text):
		return text
	case strings.ContainsAny(text, `"\`) && isPrintable(text):
		return quoteSingle(text)
	default:
		return quoteDouble(text)
	}
}

// quoteFlow is like quote for use in a flow collection.
func quoteFlow(text string) string {
	if isPlain(text) && strings.ContainsAny(text, ",[]{}?:#") {
		return quoteDouble(text)
	}
	return quote(text)
}

func quoteSingle(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// quoteDouble formats a string that is valid in both YAML and JSON.
func quoteDouble(text string) string {
	var b strings.Builder
	b.WriteByte('"')
	for _, c := range text {
		switch {
		case c == '"' || c == '\\':
			b.WriteByte('\\')
			b.WriteRune(c)
		case c == '\n':
			b.WriteString(`\n`)
		case c == '\t':
			b.WriteString(`\t`)
		case isPrintableRune(c):
			b.WriteRune(c)
		default:
			fmt.Fprintf(&b, `\u%04x`, c)
		}
	}
	b.WriteByte('"')
	return b.String()
}

// ambiguous matches scalars that are strings to kubectl but not to other YAML 1.1 parsers: dates,
// base 60 numbers, and the special keys = and <<.
var ambiguous = regexp.MustCompile(`^(\d{4}-\d\d?-\d\d?.*|[-+]?\d[\d_]*(:[0-5]?\d)+(\.[\d_]*)?|=|<<)$`)

// isPlain reports whether text can be written without quotes in block context.
func isPlain(text string) bool {
	if text == "" || !isPrintable(text) || strings.Trim(text, " ") != text {
		return false
	}
	switch c := text[0]; {
	case strings.IndexByte("?:,[]{}#&*!|>'\"%@`", c) >= 0,
		c == '-' && (len(text) == 1 || text[1] == ' '), strings.HasPrefix(text, separator), strings.HasPrefix(text, "..."):
		return false
	}
	if strings.Contains(text, ": ") || strings.Contains(text, " #") || strings.HasSuffix(text, ":") {
		return false
	}
	kind, _, err := new(resolver).plain(text)
	return err == nil && kind == String && !ambiguous.MatchString(text)
}

// isPrintable reports whether text is a single line that needs no escapes.
func isPrintable(text string) bool {
	for _, c := range text {
		if !isPrintableRune(c) {
			return false
		}
	}
	return utf8.ValidString(text)
}

// isPrintableRune excludes tabs, which are easily mistaken for spaces, and YAML 1.1 line breaks.
func isPrintableRune(c rune) bool {
	switch {
	case c < ' ', c > '~' && c < 0xa0, c == '\u2028', c == '\u2029', c == '\ufeff', c == '\ufffe', c == '\uffff':
		return false
	}
	return true
}

// literal formats text as a literal block scalar with its lines at column, under a parent at a
// smaller indentation. ok is false if the text cannot be represented that way.
func literal(text string, parent, column int, newline string) (block string, ok bool) {
	body := strings.TrimRight(text, "\n")
	header := "|"
	switch len(text) - len(body) {
	case 0:
		header += "-"
	case 1:
	default:
		return "", false // the number of trailing empty lines would depend on what follows
	}
	if strings.TrimSpace(body) == "" || !isLiteral(body) {
		return "", false
	}
	if needsIndicator(body) {
		if column-parent > 9 {
			return "", false
		}
		header = "|" + string(rune('0'+column-parent)) + header[1:]
	}
	var b strings.Builder
	b.WriteString(header)
	for line := range strings.SplitSeq(body, "\n") {
		b.WriteString(newline)
		if line != "" {
			b.WriteString(spaces(column) + line)
		}
	}
	return b.String(), true
}

// isLiteral reports whether the lines of text need no escapes.
func isLiteral(text string) bool {
	return isPrintable(strings.NewReplacer("\n", "", "\t", "").Replace(text))
}

// needsIndicator reports whether a block scalar needs an explicit indentation indicator.
func needsIndicator(text string) bool {
	first := strings.TrimLeft(text, "\n")
	return strings.HasPrefix(first, " ") || strings.HasPrefix(first, "\t")
}

// folded formats text as a folded block scalar, with one source line per line.
func folded(text string, column int, newline string) (block string, ok bool) {
	body := strings.TrimRight(text, "\n")
	header := ">"
	switch len(text) - len(body) {
	case 0:
		header += "-"
	case 1:
	default:
		return "", false
	}
	if body == "" || body[0] == '\n' || !isLiteral(body) {
		return "", false
	}
	var b strings.Builder
	b.WriteString(header)
	for i, line := range strings.Split(body, "\n") {
		if strings.HasPrefix(line, " ") || strings.HasPrefix(line, "\t") {
			return "", false // indented lines are not folded
		}
		if i > 0 && line != "" {
			b.WriteString(newline)
		}
		b.WriteString(newline)
		if line != "" {
			b.WriteString(spaces(column) + line)
		}
	}
	return b.String(), true
}
