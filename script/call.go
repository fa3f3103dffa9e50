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
	// A leading redirection or "!" in the same statement belongs to the call.
	at.start, at.listed = int(expr.Pos().Offset()), s.listed == s.current
	at.certain = s.at.conditionals == 0 && s.branches == 0 && !s.background && s.current.Pos() == expr.Pos()
	if len(expr.Assigns) > 0 {
		changed := s.at.environment.Copy()
		for _, assign := range expr.Assigns {
			changed.Set(s.value(assign))
		}
		at.environment = changed
	}
	if s.exited {
		at.conditionals++
	}
	s.affectFrame(words)
	if s.traced() {
		s.traceBuiltin(words)
	}
	if s.function(words, expr.Args) || s.handlesText(words, expr.Args) {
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
		s.owned = s.owned && len(s.reader.Calls) == before && !s.traced()
		s.recordConfigurer(words, before)
		s.unknownProgram(words, expr.Args)
	}
}

// function interprets the body of a declared shell function, and returns false if there is none
// with that name. Recursive calls are skipped.
func (s *script) function(words []Word, args []*syntax.Word) bool {
	name := words[0].Text
	body, ok := s.functions[name]
	if !ok {
		return false
	}
	s.used[name] = true
	if s.running[name] || len(s.running) >= maxShells {
		s.reader.trace.markIncomplete()
		return true
	}
	s.running[name] = true
	if s.traced() {
		s.traceFunction(body, words)
	} else {
		s.callFunction(body, args)
	}
	delete(s.running, name)
	return true
}

// unusedFunctions interprets the functions with no visible call, because they may still be called
// indirectly.
func (s *script) unusedFunctions() {
	if len(s.used) == len(s.functions) {
		return
	}
	var unused []*syntax.Stmt
	for name, body := range s.functions {
		if !s.used[name] && !s.isUnreachable(name) {
			unused = append(unused, body)
		}
	}
	slices.SortFunc(unused, func(a, b *syntax.Stmt) int { return int(a.Pos().Offset()) - int(b.Pos().Offset()) })
	s.inBranch(func() { s.statements(unused) })
}

// sourced interprets a file that the script includes with "source" or ".".
func (s *script) sourced(operands []Word) {
	s.sources = true
	if len(operands) > 0 && s.reader.depth < maxShells {
		if included := s.reader.findScript(operands[0].Text); included != nil {
			if file := s.reader.parse(included.Text); file != nil {
				before := s.source
				s.reader.depth++
				s.source, s.at.source = included, included
				s.statements(file.Stmts)
				s.source, s.at.source = before, before
				s.reader.depth--
				s.reader.trace.markRead(included)
				return
			}
		}
	}
	s.reader.sourced = true
	s.reader.trace.markSkipped(operands)
	s.setsAnything()
}

// setsAnything records that unknown variables may be set, as with an unreadable envFrom.
func (s *script) setsAnything() {
	env := s.environment()
	env.From = append(slices.Clip(env.From), unknownSource{node: s.source.Place.Node})
}

// recordConfigurer records a program that generates config from the environment and returns, for
// later calls to see.
func (s *script) recordConfigurer(words []Word, before int) {
	if configures, _ := s.reader.images.Configures(words[0].Text); configures && len(s.reader.Calls) == before {
		s.at.ran = append(slices.Clone(s.at.ran), words[0].Text)
		s.generate(words[0].Text)
	}
}

// generate records the config files that a program generates from the environment.
func (s *script) generate(program string) {
	if s.reader.image == nil || s.at.conditionals > 0 {
		return
	}
	for _, file := range s.reader.image.Made(program, s.at.environment) {
		s.reader.write(FileWrite{File: file, Content: Anything(s.source.Place), How: Generated})
	}
}
