package script

import (
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// words evaluates arguments. A lone unquoted variable is split into fields.
func (s *script) words(args []*syntax.Word) []Word {
	words := make([]Word, 0, len(args))
	for _, arg := range args {
		if s.traced() {
			words = append(words, s.tracedWords(arg)...)
			continue
		}
		if isArguments(arg) && s.source.arguments != nil {
			words = append(words, s.arguments()...)
			continue
		}
		evaluated := s.word(arg)
		if len(arg.Parts) == 1 && evaluated.Known {
			if _, alone := arg.Parts[0].(*syntax.ParamExp); alone {
				for field := range strings.FieldsSeq(evaluated.Text) {
					words = append(words, Word{Text: field, Known: true, Place: evaluated.Place})
				}
				continue
			}
		}
		words = append(words, evaluated)
	}
	return words
}

// isArguments reports whether a word is $@, quoted or not.
func isArguments(w *syntax.Word) bool {
	if len(w.Parts) != 1 {
		return false
	}
	part := w.Parts[0]
	if quoted, ok := part.(*syntax.DblQuoted); ok && len(quoted.Parts) == 1 {
		part = quoted.Parts[0]
	}
	parameter, ok := part.(*syntax.ParamExp)
	return ok && parameter.Short && parameter.Param.Value == "@"
}

// arguments returns the words of "$@", which have no range in this script.
func (s *script) arguments() []Word {
	var words []Word
	for _, argument := range s.source.arguments {
		if s.grown += len(argument.Text) + 1; s.grown > maxExpanded {
			return words
		}
		argument.Start, argument.End = 0, 0
		words = append(words, argument)
	}
	return words
}

// word evaluates one word.
func (s *script) word(w *syntax.Word) Word {
	start, end := int(w.Pos().Offset()), int(w.End().Offset())
	text, known := s.parts(w.Parts, false)
	return Word{Text: text, Known: known, Place: s.source.At(start), Start: start, End: end}
}

// parts evaluates the parts of a word. Unknown parts appear as written.
func (s *script) parts(parts []syntax.WordPart, quoted bool) (text string, known bool) {
	return s.partsWith(parts, quoted, func(part syntax.WordPart) string {
		return s.source.Text[part.Pos().Offset():part.End().Offset()]
	})
}

// partsWith evaluates the parts of a word, using hidden to format the unknown ones.
func (s *script) partsWith(parts []syntax.WordPart, quoted bool, hidden func(syntax.WordPart) string) (text string, known bool) {
	if len(parts) == 1 {
		if literal, ok := parts[0].(*syntax.Lit); ok && !strings.Contains(literal.Value, `\`) {
			return literal.Value, true
		}
	}
	var out strings.Builder
	known = true
	for _, part := range parts {
		var value string
		var ok bool
		if nested, isQuoted := part.(*syntax.DblQuoted); isQuoted {
			value, ok = s.partsWith(nested.Parts, true, hidden)
		} else if value, ok = s.part(part, quoted); !ok {
			value = hidden(part)
		}
		known = known && ok
		out.WriteString(value)
	}
	return out.String(), known
}

func (s *script) part(part syntax.WordPart, quoted bool) (value string, known bool) {
	switch part := part.(type) {
	case *syntax.Lit:
		return unescape(part.Value, quoted), true
	case *syntax.SglQuoted:
		if !part.Dollar {
			return part.Value, true
		}
		value, err := strconv.Unquote(`"` + part.Value + `"`) // Go has most of the escapes of $'...'
		return value, err == nil && !strings.Contains(value, HiddenMark) && (s.forPod() || s.traced())
	case *syntax.ParamExp:
		if value, ok := s.localPart(part); ok {
			return value, !strings.Contains(value, HiddenMark)
		}
		if s.traced() {
			if value, ok := s.tracedPart(part); ok {
				return value, true
			}
		}
		switch {
		case isTransformed(part):
			return "", false
		case part.Exp != nil:
			return s.trim(part)
		}
		return s.lookUp(part.Param.Value)
	case *syntax.CmdSubst:
		return s.substitution(part)
	case *syntax.ArithmExp:
		number, ok := s.arithmetic(part.X)
		return strconv.FormatInt(number, 10), ok
	}
	return "", false
}

// isTransformed reports whether an expansion uses an operator that is not evaluated.
func isTransformed(part *syntax.ParamExp) bool {
	return part.Excl || part.Length || part.Width || part.Index != nil || part.Slice != nil || part.Repl != nil || part.Names != 0
}

// lookUp returns a variable's value. A variable that the pod does not set is unknown, because the
// image may set it.
func (s *script) lookUp(name string) (value string, known bool) {
	if value, ok := s.local(name); ok {
		return value, !strings.Contains(value, HiddenMark)
	}
	set, ok := s.locals.Get(name)
	if !ok {
		set, ok = s.at.environment.Get(name)
	}
	s.grown += len(set.Value)
	return set.Value, ok && set.Known && s.grown <= maxExpanded
}

// unescape removes backslash escapes from a literal as the shell does.
func unescape(literal string, quoted bool) string {
	if !strings.Contains(literal, `\`) {
		return literal
	}
	var out strings.Builder
	for i := 0; i < len(literal); i++ {
		if literal[i] == '\\' && i+1 < len(literal) && (!quoted || strings.IndexByte("$`\"\\\n", literal[i+1]) >= 0) {
			i++
			if literal[i] == '\n' {
				continue
			}
		}
		out.WriteByte(literal[i])
	}
	return out.String()
}
