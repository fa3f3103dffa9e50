package script

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/sluice-dev/sluice/internal/strs"
)

// Programs that scripts use to assemble config files, grouped by their effect on text. The output
// of any other program is unknown.
var (
	// silent programs have no output and change no files.
	silent = []string{
		":", "true", "false", "[", "test", "set", "shopt", "cd", "mkdir", "chmod", "chown", "touch", "sleep",
		"read", "wait", "trap", "exit", "return", "break", "continue", "umask", "ulimit", "hash",
	}
	// filters output a subset of their input lines.
	filters = []string{"grep", "egrep", "fgrep", "head", "tail", "uniq"}
	// readers do not modify the files that they are given.
	readers = []string{"ls", "wc", "stat", "diff", "cmp", "sort", "awk", "cut", "tr", "find", "md5sum", "sha256sum", "readlink", "basename", "dirname"}
	// tools are Kafka CLI tools, with or without .sh. They do not modify their properties files.
	tools = []string{
		"kafka-storage", "kafka-topics", "kafka-configs", "kafka-acls", "kafka-features", "kafka-metadata-quorum",
		"kafka-cluster", "kafka-consumer-groups", "kafka-broker-api-versions",
	}
)

// handlesText interprets a text or file utility, and returns false for any other program.
func (s *script) handlesText(words []Word, args []*syntax.Word) bool {
	program, operands := path.Base(words[0].Text), words[1:]
	switch {
	case program == "echo":
		s.echo(args[1:])
	case program == "printf":
		s.printf(args[1:])
	case program == "cat":
		s.put(s.inputs(files(operands, "")), false)
	case program == "tee":
		s.tee(operands)
	case program == "sed":
		s.sed(args[1:])
	case program == "envsubst":
		s.put(s.substitute(s.in, operands), false)
	case program == "replace_in_file":
		s.replaceInFile(args[1:])
	case slices.Contains(filters, program):
		s.filter(program, operands)
	case slices.Contains([]string{"cp", "mv", "ln", "install"}, program):
		s.copyFiles(program, operands)
	case program == "rm":
		for _, file := range files(operands, "") {
			s.change(file, func(Content) Content { return nil })
		}
	case slices.Contains(readers, program):
		s.putUnknown()
	default:
		return slices.Contains(silent, program)
	}
	return true
}

// files returns the operands that are not options. valued lists the option letters that take a
// value.
func files(operands []Word, valued string) []string {
	var all []string
	for i := 0; i < len(operands); i++ {
		text := operands[i].Text
		if len(text) < 2 || text[0] != '-' {
			all = append(all, text)
			continue
		}
		if len(text) == 2 && strings.IndexByte(valued, text[1]) >= 0 {
			i++
		}
	}
	return all
}

// inputs returns the content of the files, or standard input if there are none.
func (s *script) inputs(files []string) Content {
	if len(files) == 0 {
		return s.in
	}
	var all Content
	for _, file := range files {
		if file == "-" {
			all = append(all, s.in...)
			continue
		}
		all = append(all, s.reader.Read(file)...)
	}
	return all
}

// echo interprets echo. Shells differ on whether it expands \n, but a script that contains one
// intends a newline.
func (s *script) echo(args []*syntax.Word) {
	open := false
	for len(args) > 0 {
		option := args[0].Lit()
		if len(option) < 2 || option[0] != '-' || strings.Trim(option[1:], "neE") != "" {
			break
		}
		open = open || strings.Contains(option, "n")
		args = args[1:]
	}
	if len(args) == 0 {
		return
	}
	text := strings.ReplaceAll(strs.Join(args, " ", s.marked), `\n`, "\n")
	s.put(s.linesOf(text, int(args[0].Pos().Offset()), int(args[len(args)-1].End().Offset())), open)
}

// printf interprets printf, reusing the format until all operands are consumed.
func (s *script) printf(args []*syntax.Word) {
	if len(args) > 1 && args[0].Lit() == "--" {
		args = args[1:]
	}
	if len(args) == 0 || strings.HasPrefix(args[0].Lit(), "-v") {
		return
	}
	format, operands := s.marked(args[0]), args[1:]
	for {
		text, used := s.format(format, operands)
		from := args[0] // attribute the line to its operand, or else to the format
		if used > 0 && len(operands) > 0 {
			from = operands[0]
		}
		operands = operands[min(used, len(operands)):]
		s.put(s.linesOf(text, int(from.Pos().Offset()), int(from.End().Offset())), !strings.HasSuffix(text, "\n"))
		if used == 0 || len(operands) == 0 {
			return
		}
	}
}

// format applies a format once, and returns the number of operands used.
func (s *script) format(format string, operands []*syntax.Word) (text string, used int) {
	var out strings.Builder
	for i := 0; i < len(format); i++ {
		switch {
		case strings.HasPrefix(format[i:], `\n`):
			out.WriteByte('\n')
			i++
		case strings.HasPrefix(format[i:], `\t`):
			out.WriteByte('\t')
			i++
		case strings.HasPrefix(format[i:], "%%"):
			out.WriteByte('%')
			i++
		case format[i] == '%' && i+1 < len(format) && strings.IndexByte("sdbi", format[i+1]) >= 0:
			if used < len(operands) {
				operand := s.marked(operands[used])
				if format[i+1] == 'b' {
					operand = strings.ReplaceAll(operand, `\n`, "\n")
				}
				out.WriteString(operand)
			}
			used++
			i++
		case format[i] == '%':
			out.WriteString(HiddenMark) // a width or an unsupported conversion
			used++
			for i+1 < len(format) && strings.IndexByte("-+# .0123456789", format[i+1]) >= 0 {
				i++
			}
			i++
		default:
			out.WriteByte(format[i])
		}
	}
	return out.String(), used
}

// tee writes its input to files and to the output.
func (s *script) tee(operands []Word) {
	how := Made
	if slices.ContainsFunc(operands, func(w Word) bool { return w.Text == "-a" || w.Text == "--append" }) {
		how = Added
	}
	for _, file := range files(operands, "") {
		s.write(file, s.in, how)
	}
	s.put(s.in, false)
}

// filter outputs an unknown subset of its input lines.
func (s *script) filter(program string, operands []Word) {
	names := files(operands, "efABCmnc")
	if strings.HasSuffix(program, "grep") && len(names) > 0 {
		names = names[1:] // the pattern
	}
	s.put(s.inputs(names).unsure(), false)
}

// copyFiles interprets cp, mv, ln and install.
func (s *script) copyFiles(program string, operands []Word) {
	names := files(operands, "mogtS")
	if len(names) < 2 {
		return
	}
	to := strings.TrimSuffix(names[len(names)-1], "/")
	trees := slices.ContainsFunc(operands, func(w Word) bool {
		return len(w.Text) > 1 && w.Text[0] == '-' && strings.ContainsAny(w.Text, "rRa")
	})
	for _, from := range names[:len(names)-1] {
		if directory, all := strings.CutSuffix(from, "/*"); all {
			s.reader.write(FileWrite{File: to, From: directory})
			continue
		}
		from = strings.TrimSuffix(from, "/.")
		if trees {
			s.reader.write(FileWrite{File: to, From: from})
			s.reader.write(FileWrite{File: path.Join(to, path.Base(from)), From: from})
			continue
		}
		lines := s.reader.Read(from)
		s.write(to, lines, Changed)
		s.write(path.Join(to, path.Base(from)), lines, Changed)
		if program == "mv" {
			s.change(from, func(Content) Content { return nil })
		}
	}
}

// substitute expands $NAME and ${NAME} as envsubst does: all variables, or only those listed in its
// operand.
func (s *script) substitute(lines Content, operands []Word) Content {
	listed := ""
	if len(operands) > 0 {
		listed = operands[0].Text
	}
	lines = slices.Clone(lines)
	for i := range lines {
		lines[i].Text = s.substituteIn(lines[i].Text, listed)
	}
	return lines
}

func (s *script) substituteIn(text, listed string) string {
	var out strings.Builder
	for {
		dollar := strings.IndexByte(text, '$')
		if dollar < 0 {
			out.WriteString(text)
			return out.String()
		}
		out.WriteString(text[:dollar])
		text = text[dollar:]
		name, length := cutReference(text)
		switch {
		case name == "" || listed != "" && !strings.Contains(listed, "$"+name) && !strings.Contains(listed, "${"+name+"}"):
			length = max(length, 1)
			out.WriteString(text[:length])
		default:
			set, ok := s.at.environment.Get(name)
			if s.grown += len(set.Value); !ok || !set.Known || s.grown > maxExpanded {
				set.Value = HiddenMark
			}
			out.WriteString(set.Value)
		}
		text = text[length:]
	}
}

// cutReference parses a leading $NAME or ${NAME}, and returns the name and the reference's length.
func cutReference(text string) (name string, length int) {
	rest, braces := strings.CutPrefix(text[1:], "{")
	end := 0
	for end < len(rest) && syntax.ValidName(rest[:end+1]) {
		end++
	}
	if !braces {
		return rest[:end], 1 + end
	}
	if end == len(rest) || rest[end] != '}' {
		return "", 1
	}
	return rest[:end], len("${}") + end
}

// unknownProgram assumes that a program may change any file that it is given. Setters from the
// catalogue and Kafka's tools are exceptions.
func (s *script) unknownProgram(words []Word, args []*syntax.Word) {
	if s.setter(words, args) {
		return
	}
	s.putUnknown()
	if slices.Contains(tools, strings.TrimSuffix(path.Base(words[0].Text), ".sh")) {
		return
	}
	for _, w := range words[1:] {
		if slices.ContainsFunc(s.reader.Wrote, func(before FileWrite) bool { return before.File == w.Text && before.From == "" }) {
			s.change(w.Text, func(Content) Content { return Anything(w.Place) })
		}
	}
}

// setter interprets a distribution's program that sets one property in a file.
func (s *script) setter(words []Word, args []*syntax.Word) bool {
	variable, sets := s.reader.images.Sets(words[0].Text)
	if !sets {
		return false
	}
	file, known := s.lookUp(variable)
	if len(words) < 3 || !known {
		return true
	}
	property, value := words[1].Text, words[2].Text
	if !words[1].Known {
		property = HiddenMark // any property
		if len(args) == len(words) {
			property = s.marked(args[1]) // words and args line up, since no field splitting occurred
		}
	}
	if !words[2].Known {
		value = HiddenMark
	}
	set := Line{Text: property + "=" + value, Sure: true, Place: words[1].Place, Source: FromScript}
	s.write(file, Content{set}, Added)
	return true
}
