package script

import (
	"path"
	"slices"

	"mvdan.cc/sh/v3/syntax"
)

func (s *script) call(expr *syntax.CallExpr) {
	words := s.words(expr.Args)
	if len(words) == 0 {
		for _, assign := range expr.Assigns {
			s.assign(assign, false)
		}
		return
	}
	at := s.at
	// What stands before a call in its own statement, a redirection or an exclamation
	// mark, belongs to it.
	at.start, at.listed = int(expr.Pos().Offset()), s.listed == s.current
	at.certain = s.at.doubts == 0 && s.branches == 0 && !s.background && s.current.Pos() == expr.Pos()
	if len(expr.Assigns) > 0 {
		changed := s.at.environment.Copy()
		for _, assign := range expr.Assigns {
			changed.Set(s.value(assign))
		}
		at.environment = changed
	}
	if s.function(words[0].Text) || s.handlesText(words, expr.Args) {
		return
	}
	switch path.Base(words[0].Text) {
	case "unset":
		for _, name := range words[1:] {
			s.environment().Set(Variable{Name: name.Text, Known: s.branches == 0, Unset: s.branches == 0, Place: s.source.Place, Commanded: true})
		}
	case ".", "source":
		s.sourced(words[1:])
	case "eval":
		s.setsAnything()
	default:
		before := len(s.reader.Calls)
		s.reader.follow(words, at)
		s.owned = s.owned && len(s.reader.Calls) == before
		s.remember(words, before)
		s.edits(words, expr.Args)
	}
}

// function follows the body of a function that the script declares; false when there
// is none of that name. What a function does in turn by calling itself is left out.
func (s *script) function(name string) bool {
	body, ok := s.functions[name]
	if !ok {
		return false
	}
	s.used[name] = true
	if !s.running[name] && len(s.running) < maxShells {
		s.running[name] = true
		s.statement(body)
		delete(s.running, name)
	}
	return true
}

// unusedFunctions follows the functions that the script calls in no way that can be
// seen. They may be called all the same.
func (s *script) unusedFunctions() {
	if len(s.used) == len(s.functions) {
		return
	}
	var unused []*syntax.Stmt
	for name, body := range s.functions {
		if !s.used[name] {
			unused = append(unused, body)
		}
	}
	slices.SortFunc(unused, func(a, b *syntax.Stmt) int { return int(a.Pos().Offset()) - int(b.Pos().Offset()) })
	s.inBranch(func() { s.statements(unused) })
}

// sourced follows a file that the script reads as a part of itself.
func (s *script) sourced(operands []Word) {
	if len(operands) > 0 && s.reader.depth < maxShells {
		if included := s.reader.findScript(operands[0].Text); included != nil {
			if file := s.reader.parse(included.Text); file != nil {
				before := s.source
				s.reader.depth++
				s.source, s.at.source = included, included
				s.statements(file.Stmts)
				s.source, s.at.source = before, before
				s.reader.depth--
				return
			}
		}
	}
	s.reader.sourced = true
	s.setsAnything()
}

// setsAnything notes that something sets variables that are not visible, like what
// envFrom brings.
func (s *script) setsAnything() {
	env := s.environment()
	env.From = append(slices.Clip(env.From), unseen{node: s.source.Place.Node})
}

// remember notes the programs that configure from the environment and then return to
// the script, so that the calls to come know of them.
func (s *script) remember(words []Word, before int) {
	if configures, _ := s.reader.images.Configures(words[0].Text); configures && len(s.reader.Calls) == before {
		s.at.ran = append(slices.Clone(s.at.ran), words[0].Text)
		s.generate(words[0].Text)
	}
}

// generate notes that a program has made a configuration file of the variables.
func (s *script) generate(program string) {
	if s.reader.image == nil || s.at.doubts > 0 {
		return
	}
	for _, file := range s.reader.image.Made(program, s.at.environment) {
		s.reader.write(FileWrite{File: file, Content: Anything(s.source.Place), How: Generated})
	}
}
