package script

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// This file expands the words of a trace: lists, arrays and variables that hold a command line.

// tracedWords evaluates one argument. A word that the shell would expand further is unknown.
func (s *script) tracedWords(w *syntax.Word) []Word {
	if list, ok := s.expandList(w); ok {
		return list
	}
	word := s.word(w)
	if len(w.Parts) > 1 {
		word.Known = word.Known && isExact(w, word.Text)
		return []Word{word}
	}
	switch part := w.Parts[0].(type) {
	case *syntax.ParamExp:
		if word.Known {
			return s.fieldsOf(word)
		}
		if partly, ok := s.partlyKnown(part); ok {
			partly.Place = word.Place
			return s.fieldsOf(partly)
		}
	case *syntax.CmdSubst:
		if numbers, ok := s.sequence(part); ok {
			return numbers
		}
	}
	word.Known = word.Known && isExact(w, word.Text)
	return []Word{word}
}

// fieldsOf splits the value of an unquoted variable. Unknown parts are as written.
func (s *script) fieldsOf(value Word) (words []Word) {
	separators, known := s.lookUp("IFS")
	if _, set := s.locals.Get("IFS"); !known && !set && s.frameOf("IFS") == nil {
		separators = " \t\n"
	} else if !known {
		value.Known = false
		return []Word{value}
	}
	for field := range strings.FieldsFuncSeq(value.Text, func(letter rune) bool { return strings.ContainsRune(separators, letter) }) {
		words = append(words, Word{Text: field, Known: field != "*" && (value.Known || !strings.ContainsAny(field, "$`")), Place: value.Place})
	}
	return words
}

// partlyKnown returns the value of a variable or array element with unknown parts, such as a command
// line with the brokers' address from a Secret.
func (s *script) partlyKnown(part *syntax.ParamExp) (value Word, ok bool) {
	if value, ok = s.element(part); !ok && part.Param != nil && part.Exp == nil && !isTransformed(part) && s.frameOf(part.Param.Value) == nil {
		set, found := s.locals.Get(part.Param.Value)
		if !found {
			set, _ = s.at.environment.Get(part.Param.Value)
		}
		value, ok = Word{Text: set.Shape}, strings.Contains(set.Shape, "$")
	}
	s.grown += len(value.Text)
	// The operands of a command substitution would look like arguments.
	return value, ok && s.grown <= maxExpanded && !spacedExpansion.MatchString(value.Text)
}

var spacedExpansion = regexp.MustCompile("`|\\$\\([^)]*\\s|\\$\\{[^}]*\\s")

// element returns the value of ${NAME[INDEX]}.
func (s *script) element(part *syntax.ParamExp) (value Word, ok bool) {
	if part.Index == nil || part.Length || !isPlain(part) {
		return value, false
	}
	words := s.arrays[part.Param.Value]
	index, known := s.arithmetic(part.Index)
	if !known || index < 0 || index >= int64(len(words)) || s.frameOf(part.Param.Value) != nil {
		return value, false
	}
	return words[index], true
}

// isPlain reports whether an expansion has no operator other than an index or a length.
func isPlain(part *syntax.ParamExp) bool {
	return part.Param != nil && part.Exp == nil && part.Slice == nil && part.Repl == nil && !part.Excl
}

func isWholeArray(part *syntax.ParamExp) bool {
	index, _ := part.Index.(*syntax.Word)
	return index != nil && index.Lit() == "@"
}

// tracedPart evaluates ${#NAME[@]}, ${NAME[INDEX]}, and ${NAME:-DEFAULT} and ${NAME:?MESSAGE} for a
// variable that has a value.
func (s *script) tracedPart(part *syntax.ParamExp) (value string, ok bool) {
	switch {
	case part.Length && isPlain(part) && isWholeArray(part):
		words, known := s.arrays[part.Param.Value]
		return strconv.Itoa(len(words)), known
	case part.Index != nil:
		word, known := s.element(part)
		s.grown += len(word.Text)
		return word.Text, known && word.Known && s.grown <= maxExpanded
	case part.Exp != nil && !isTransformed(part) &&
		slices.Contains([]syntax.ParExpOperator{syntax.DefaultUnsetOrNull, syntax.DefaultUnset, syntax.ErrorUnsetOrNull, syntax.ErrorUnset}, part.Exp.Op):
		value, known := s.lookUp(part.Param.Value)
		return value, known && value != ""
	default:
		return "", false
	}
}

// maxSequence limits the numbers of seq.
const maxSequence = 1000

// sequence evaluates $(seq LAST) and $(seq FIRST LAST).
func (s *script) sequence(part *syntax.CmdSubst) (numbers []Word, ok bool) {
	if len(part.Stmts) != 1 {
		return nil, false
	}
	program, operands := s.knownCall(part.Stmts[0])
	if len(operands) == 1 {
		operands = []string{"1", operands[0]}
	}
	if program != "seq" || len(operands) != 2 {
		return nil, false
	}
	first, errFirst := strconv.ParseInt(operands[0], 10, 32)
	last, errLast := strconv.ParseInt(operands[1], 10, 32)
	if errFirst != nil || errLast != nil || last-first >= maxSequence {
		return nil, false
	}
	s.grown += int(max(last-first, 0))
	for i := first; i <= last && s.grown <= maxExpanded; i++ {
		numbers = append(numbers, Word{Text: strconv.FormatInt(i, 10), Known: true, Place: s.source.Place})
	}
	return numbers, s.grown <= maxExpanded
}

// assignArray records NAME=(WORD...), and forgets an array after any other assignment to it.
func (s *script) assignArray(assign *syntax.Assign) {
	name := assign.Name.Value
	before, known := s.arrays[name]
	delete(s.arrays, name)
	if assign.Array == nil || s.branches > 0 || len(s.frames) > 0 || assign.Append && !known {
		return
	}
	var words []Word
	if assign.Append {
		words = slices.Clone(before)
	}
	for _, element := range assign.Array.Elems {
		if element.Index != nil || element.Value == nil {
			return
		}
		more := s.words([]*syntax.Word{element.Value})
		if len(more) == 1 && !more[0].Known && maySplit(element.Value) { // it may be any number of elements
			return
		}
		words = append(words, more...)
	}
	if s.arrays == nil {
		s.arrays = map[string][]Word{}
	}
	s.arrays[name] = words
}

// expandList returns the words of "$@" or "${NAME[@]}". ok is false for any other word.
func (s *script) expandList(w *syntax.Word) (words []Word, ok bool) {
	part, quoted := w.Parts[0], false
	if inner, isQuoted := part.(*syntax.DblQuoted); isQuoted && len(inner.Parts) == 1 {
		part, quoted = inner.Parts[0], true
	}
	parameter, ok := part.(*syntax.ParamExp)
	if !ok || len(w.Parts) != 1 || !isPlain(parameter) || parameter.Length {
		return nil, false
	}
	switch {
	case isWholeArray(parameter) && s.frameOf(parameter.Param.Value) == nil:
		words, ok = s.arrays[parameter.Param.Value]
	case parameter.Param.Value != "@":
		return nil, false
	case len(s.frames) > 0:
		words = s.frames[len(s.frames)-1].words
	default:
		words, ok = s.source.arguments, s.source.arguments != nil && !s.shifted
	}
	for _, word := range words {
		s.grown += len(word.Text) + 1
		ok = ok && s.grown <= maxExpanded && (quoted || !strings.ContainsAny(word.Text, " \t\n") && word.Text != "*")
	}
	if !ok {
		return []Word{s.word(w)}, true
	}
	return words, true
}

// expandsFurther matches an unquoted literal that the shell replaces with file names or several words.
var expandsFurther = regexp.MustCompile(`^\*$|\{.*(,|\.\.).*\}`)

// isExact reports whether the program receives the evaluated text of a word as one argument.
func isExact(w *syntax.Word, text string) bool {
	return !expandsFurther.MatchString(w.Lit()) && (!maySplit(w) || !strings.ContainsAny(text, " \t\n"))
}
