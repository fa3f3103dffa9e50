package script

import (
	"regexp"
	"strings"
)

// compile translates a basic or extended sed regular expression. Unknown parts match any text.
func compile(pattern string, extended, folds bool) (*regexp.Regexp, bool) {
	var out strings.Builder
	if folds {
		out.WriteString("(?i)")
	}
	for i := 0; i < len(pattern); i++ {
		c := pattern[i]
		special := strings.IndexByte("(){}|+?", c) >= 0
		switch {
		case c == HiddenMark[0]:
			out.WriteString(".*")
		case c == '[':
			end := bracketEnd(pattern, i)
			if end < 0 {
				return nil, false
			}
			out.WriteString(strings.ReplaceAll(pattern[i:end], `\`, `\\`))
			i = end - 1
		case c == '\\' && i+1 < len(pattern):
			i++
			switch next := pattern[i]; {
			case !extended && strings.IndexByte("(){}|+?", next) >= 0:
				out.WriteByte(next)
			case next >= '1' && next <= '9':
				return nil, false // RE2 has no backreferences
			default:
				out.WriteByte('\\')
				out.WriteByte(next)
			}
		case special && !extended:
			out.WriteByte('\\')
			out.WriteByte(c)
		default:
			out.WriteByte(c)
		}
	}
	compiled, err := regexp.Compile(out.String())
	return compiled, err == nil
}

// bracketEnd returns the offset after a bracket expression. A leading closing bracket is a literal.
func bracketEnd(pattern string, start int) int {
	i := start + 1
	if i < len(pattern) && pattern[i] == '^' {
		i++
	}
	if i < len(pattern) && pattern[i] == ']' {
		i++
	}
	for ; i < len(pattern); i++ {
		switch {
		case pattern[i] == '[' && i+1 < len(pattern) && pattern[i+1] == ':':
			end := strings.Index(pattern[i:], ":]")
			if end < 0 {
				return -1
			}
			i += end + 1
		case pattern[i] == ']':
			return i + 1
		}
	}
	return -1
}

// expansion translates a sed replacement into a template for package regexp.
func expansion(replacement string) string {
	var out strings.Builder
	for i := 0; i < len(replacement); i++ {
		c := replacement[i]
		switch {
		case c == '$':
			out.WriteString("$$")
		case c == '&':
			out.WriteString("${0}")
		case c == '\\' && i+1 < len(replacement):
			i++
			switch next := replacement[i]; {
			case next >= '0' && next <= '9':
				out.WriteString("${" + string(next) + "}")
			case next == 'n':
				out.WriteByte('\n')
			case next == 't':
				out.WriteByte('\t')
			case next == '$':
				out.WriteString("$$")
			default:
				out.WriteByte(next)
			}
		default:
			out.WriteByte(c)
		}
	}
	return out.String()
}
