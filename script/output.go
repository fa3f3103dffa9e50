package script

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// output collects what is written to a file or pipe. A nil output discards it.
type output struct {
	lines Content
	// open is true if the last line is unterminated.
	open bool
	// conditionals is the number of enclosing conditional branches.
	conditionals int
}

// put writes lines to the current output. open is true if the last one is unterminated.
func (s *script) put(lines Content, open bool) {
	o := s.out
	if o == nil || len(lines) == 0 {
		return
	}
	if s.at.conditionals > o.conditionals {
		lines = lines.unsure()
	}
	if o.open && len(o.lines) > 0 {
		last := &o.lines[len(o.lines)-1]
		last.Text += lines[0].Text
		last.Any, last.Sure = last.Any || lines[0].Any, last.Sure && lines[0].Sure
		lines = lines[1:]
	}
	o.lines = append(o.lines, lines...)
	o.open = open
}

// putUnknown writes unknown content to the current output.
func (s *script) putUnknown() {
	if s.out != nil {
		s.put(Anything(s.source.Place), false)
	}
}

// outputOf returns the text of the words, each starting on a new line.
func (s *script) outputOf(words []*syntax.Word) output {
	var all output
	for _, w := range words {
		all.lines = append(all.lines, s.linesOf(s.marked(w), int(w.Pos().Offset()), int(w.End().Offset()))...)
	}
	return all
}

// marked evaluates a word, with HiddenMark for its unknown parts.
func (s *script) marked(w *syntax.Word) string { return s.markedParts(w.Parts, false) }

func (s *script) markedParts(parts []syntax.WordPart, quoted bool) string {
	text, _ := s.partsWith(parts, quoted, func(part syntax.WordPart) string {
		if parameter, ok := part.(*syntax.ParamExp); ok && (parameter.Exp == nil || parameter.Exp.Op != syntax.DefaultUnsetOrNull) {
			if partly, ok := s.localPart(part); ok {
				return partly
			}
		}
		return HiddenMark
	})
	return text
}

// linesOf splits text into lines, with locations in the given byte range of the script.
func (s *script) linesOf(text string, start, end int) Content {
	written := s.source.Text[start:end]
	// Track locations per line, unless a variable or escape changed the number of lines.
	aligned := strings.Count(written, "\n") == strings.Count(text, "\n")
	var lines Content
	offset := start
	for whole := range strings.Lines(text) {
		place := s.source.At(offset)
		if offset == start {
			place = s.source.At(offset + quoteLength(written))
		}
		lines = append(lines, Line{Text: strings.TrimSuffix(whole, "\n"), Sure: true, Place: place, Source: FromScript})
		if next := strings.IndexByte(s.source.Text[offset:end], '\n'); aligned && next >= 0 {
			offset += next + 1
		}
	}
	return lines
}

// quoteLength returns 1 if word starts with a quote, and 0 otherwise.
func quoteLength(word string) int {
	if word != "" && (word[0] == '"' || word[0] == '\'') {
		return 1
	}
	return 0
}

// hereDocument returns the lines of a here document.
func (s *script) hereDocument(document *syntax.Word) Content {
	if document == nil || len(document.Parts) == 0 {
		return nil
	}
	return s.linesOf(s.markedParts(document.Parts, true), int(document.Pos().Offset()), int(document.End().Offset()))
}

// write writes or appends lines to a file.
func (s *script) write(file string, lines Content, how WriteMode) {
	if strings.HasPrefix(file, "/dev/") {
		return
	}
	var before Content
	appends := how == Added
	if appends || s.at.conditionals > 0 {
		before = s.reader.Read(file)
	}
	if s.at.conditionals > 0 {
		lines = lines.unsure()
		if !appends {
			before, how = before.unsure(), Changed // the old content may survive
		}
	}
	s.reader.write(FileWrite{File: file, Content: append(slices.Clip(before), lines...), How: how})
}

// change transforms a file's content. Inside a branch, it keeps both versions as uncertain.
func (s *script) change(file string, change func(Content) Content) {
	before := s.reader.Read(file)
	after := change(before)
	if s.at.conditionals > 0 {
		after = append(before.unsure(), after.unsure()...)
	}
	s.reader.write(FileWrite{File: file, Content: after})
}
