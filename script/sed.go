package script

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// sedCommand is one s or d command.
type sedCommand struct {
	// only restricts the command to matching lines. If it is nil, the command applies to all.
	only *regexp.Regexp
	// pattern is the pattern of an s command.
	pattern *regexp.Regexp
	// guessed is true if either pattern has an unknown part, which matches any text.
	guessed     bool
	replacement string
	all         bool
	deletes     bool
}

// sedInvocation is a parsed sed command line.
type sedInvocation struct {
	scripts, files    []string
	extended, inPlace bool
	// known is false if it has an unsupported option.
	known bool
}

// sedOptions parses a sed command line.
func (s *script) sedOptions(args []*syntax.Word) sedInvocation {
	called := sedInvocation{known: true}
	for i := 0; i < len(args); i++ {
		text := s.marked(args[i])
		switch option, isOption := strings.CutPrefix(text, "-"); {
		case !isOption || option == "":
			called.files = append(called.files, s.word(args[i]).Text)
			if len(called.scripts) == 0 {
				called.scripts, called.files = []string{text}, called.files[:len(called.files)-1]
			}
		case option == "e" || option == "-expression":
			if i++; i < len(args) {
				called.scripts = append(called.scripts, s.marked(args[i]))
			}
		case option == "E" || option == "r" || option == "-regexp-extended":
			called.extended = true
		case option == "Ei" || option == "ri" || option == "iE" || option == "ir":
			called.extended, called.inPlace = true, true
		case option[0] == 'i' || strings.HasPrefix(option, "-in-place"):
			called.inPlace = true
		default:
			called.known = false
			if option == "f" {
				i++
				called.scripts = append(called.scripts, "")
			}
		}
	}
	return called
}

// sed interprets a sed call, editing files in place or writing to the output.
func (s *script) sed(args []*syntax.Word) {
	called := s.sedOptions(args)
	edits, ok := parseSed(strings.Join(called.scripts, "\n"), called.extended)
	known := called.known && ok
	switch {
	case !called.inPlace && !known:
		s.putUnknown()
	case !called.inPlace:
		s.put(edited(s.inputs(called.files), edits, false), false)
	default:
		for _, file := range called.files {
			s.sedInPlace(file, edits, known)
		}
	}
}

// sedInPlace edits a file. If the commands are not known, its content becomes unknown.
func (s *script) sedInPlace(file string, edits []sedCommand, known bool) {
	if !known {
		s.change(file, func(Content) Content { return Anything(s.source.Place) })
		return
	}
	s.reader.write(FileWrite{File: file, Content: edited(s.reader.Read(file), edits, s.at.conditionals > 0)})
}

// replaceInFile interprets Bitnami's replace_in_file (libfile.sh). Its arguments are a file, a sed
// -E pattern and a replacement, which is applied globally. A fourth one of false selects basic patterns.
func (s *script) replaceInFile(args []*syntax.Word) {
	if len(args) < 3 {
		return
	}
	pattern, ok := compile(s.marked(args[1]), len(args) == 3 || s.marked(args[3]) != "false" || !s.forPod(), false)
	found := sedCommand{pattern: pattern, guessed: strings.Contains(s.marked(args[1]), HiddenMark), replacement: s.marked(args[2]), all: true}
	s.sedInPlace(s.word(args[0]).Text, []sedCommand{found}, ok)
}

// parseSed parses a script of s and d commands with optional regexp addresses. ok is false for
// anything else.
func parseSed(script string, extended bool) (edits []sedCommand, ok bool) {
	for {
		script = strings.TrimLeft(script, " \t\n;")
		if script == "" {
			return edits, true
		}
		var e sedCommand
		if script[0] == '/' {
			pattern, rest, closed := cutDelimited(script[1:], '/')
			if e.only, ok = compile(pattern, extended, false); !ok || !closed {
				return nil, false
			}
			e.guessed = strings.Contains(pattern, HiddenMark)
			script = strings.TrimLeft(rest, " \t")
		}
		switch {
		case strings.HasPrefix(script, "d"):
			e.deletes, script = true, script[1:]
		case len(script) > 1 && script[0] == 's':
			if script, ok = e.parseSubstitution(script[1:], extended); !ok {
				return nil, false
			}
		default:
			return nil, false
		}
		if script = strings.TrimLeft(script, " \t"); script != "" && script[0] != ';' && script[0] != '\n' {
			return nil, false
		}
		edits = append(edits, e)
	}
}

// parseSubstitution parses the part of an s command after the s, and returns the rest of the
// script.
func (e *sedCommand) parseSubstitution(script string, extended bool) (rest string, ok bool) {
	delimiter := script[0]
	pattern, rest, closed := cutDelimited(script[1:], delimiter)
	if !closed {
		return "", false
	}
	if e.replacement, rest, closed = cutDelimited(rest, delimiter); !closed {
		return "", false
	}
	folds := false
flags:
	for ; rest != ""; rest = rest[1:] {
		switch rest[0] {
		case 'g':
			e.all = true
		case 'i', 'I':
			folds = true
		default:
			break flags
		}
	}
	e.guessed = e.guessed || strings.Contains(pattern, HiddenMark)
	e.pattern, ok = compile(pattern, extended, folds)
	return rest, ok
}

// cutDelimited cuts text at the first unescaped delimiter.
func cutDelimited(text string, delimiter byte) (before, after string, found bool) {
	var out strings.Builder
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\' && i+1 < len(text):
			if i++; text[i] != delimiter {
				out.WriteByte('\\')
			}
			out.WriteByte(text[i])
		case text[i] == delimiter:
			return out.String(), text[i+1:], true
		default:
			out.WriteByte(text[i])
		}
	}
	return "", "", false
}

// maxAlternatives limits the possible results for one line. Each command that may or may not match
// doubles them.
const maxAlternatives = 64

// edited applies commands to each line. If maybe is set, the commands may not run, so a changed
// line is kept in both versions while unmatched lines stay certain.
func edited(lines Content, edits []sedCommand, maybe bool) Content {
	var all Content
	for _, l := range lines {
		now := Content{l}
		for i := range edits {
			var next Content
			for _, each := range now {
				next = append(next, edits[i].apply(each)...)
			}
			if now = next; len(now) > maxAlternatives {
				return Anything(l.Place)
			}
		}
		if maybe && !slices.Equal(now, Content{l}) {
			now = append(Content{l}, now...).unsure()
		}
		if all = append(all, now...); len(all) > maxLines {
			return Anything(l.Place)
		}
	}
	// Running the same command in a loop or on several files produces duplicates.
	return slices.CompactFunc(all, func(a, b Line) bool { return !a.Sure && !b.Sure && a.Any == b.Any && a.Text == b.Text })
}

func (e *sedCommand) apply(l Line) Content {
	var changed Content
	switch {
	case l.Any:
		return Content{l}
	case strings.Contains(l.Text, HiddenMark):
		return Content{l}.unsure() // it is unknown whether the line matches
	case e.only != nil && !e.only.MatchString(l.Text):
		return Content{l}
	case e.deletes:
	case !e.pattern.MatchString(l.Text):
		return Content{l}
	default:
		changed = e.replaced(l)
	}
	if e.guessed {
		return append(Content{l}, changed...).unsure()
	}
	return changed
}

// replaced applies the substitution to a line, which may yield several.
func (e *sedCommand) replaced(l Line) Content {
	template := expansion(e.replacement)
	places := e.pattern.FindAllStringSubmatchIndex(l.Text, -1)
	if !e.all {
		places = places[:1]
	}
	var out []byte
	at := 0
	for _, place := range places {
		out = append(out, l.Text[at:place[0]]...)
		out = e.pattern.ExpandString(out, template, l.Text, place)
		at = place[1]
	}
	out = append(out, l.Text[at:]...)
	var lines Content
	for text := range strings.SplitSeq(string(out), "\n") {
		changed := l
		changed.Text = text
		lines = append(lines, changed)
	}
	return lines
}
