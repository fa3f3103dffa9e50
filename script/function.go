package script

import (
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// frame is the state of one call of a shell function. Its values have HiddenMark for unknown parts.
type frame struct {
	locals map[string]string
	// arguments are $1 and so on. If counted is true, there are no others.
	arguments []string
	counted   bool
	// branches is script.branches at the call. An assignment at another depth may not happen.
	branches int
	// words is "$@" in a trace.
	words []Word
}

// forPod reports whether the script is read for one particular pod, to find its addresses. Only then
// are arguments followed into functions: the values mostly derive from the pod's name, and the edits
// that mutators make to a template must not depend on them.
func (s *script) forPod() bool {
	_, ok := s.at.environment.Get(ShortHostname)
	return ok
}

// callFunction interprets the body of a function. args are the words of the call.
func (s *script) callFunction(body *syntax.Stmt, args []*syntax.Word) {
	switch {
	case !s.forPod():
		s.statement(body)
		return
	case args[0].Lit() == "replace_in_file": // Bitnami's chart declares a copy of the one in the image
		s.replaceInFile(args[1:])
		return
	}
	called := &frame{locals: map[string]string{}, counted: true, branches: s.branches}
	for _, arg := range args[1:] {
		value := s.marked(arg)
		if isArguments(arg) || maySplit(arg) && (value == "" || strings.ContainsAny(value, " \t\n"+HiddenMark)) {
			called.counted = false
			break
		}
		called.arguments = append(called.arguments, value)
	}
	conditionals := s.at.conditionals
	s.frames = append(s.frames, called)
	s.statement(body)
	s.frames, s.branches, s.at.conditionals = s.frames[:len(s.frames)-1], called.branches, conditionals
}

// maySplit reports whether a word has an unquoted expansion.
func maySplit(w *syntax.Word) bool {
	return slices.ContainsFunc(w.Parts, func(part syntax.WordPart) bool {
		switch part.(type) {
		case *syntax.ParamExp, *syntax.CmdSubst:
			return true
		default:
			return false
		}
	})
}

// affectFrame applies the builtins that change the running function's variables or control flow.
func (s *script) affectFrame(words []Word) {
	if len(s.frames) == 0 {
		return
	}
	switch running := s.frames[len(s.frames)-1]; words[0].Text {
	case "shift", "set":
		if !s.shift(running, words) {
			running.arguments, running.counted, running.words = nil, false, []Word{{Text: "$@", Place: words[0].Place}}
		}
	case "read", "unset":
		for _, name := range words[1:] {
			s.forget(name.Text)
		}
	case "return": // the rest of the function may not run
		s.branches++
		s.at.conditionals++
	}
}

// forget makes a local variable unknown.
func (s *script) forget(name string) {
	if owner := s.frameOf(name); owner != nil {
		owner.locals[name] = HiddenMark
	}
}

// frameOf returns the innermost call that has a local variable, or nil.
func (s *script) frameOf(name string) *frame {
	for _, f := range slices.Backward(s.frames) {
		if _, ok := f.locals[name]; ok {
			return f
		}
	}
	return nil
}

// assignLocal sets a local variable, after declaring it if declares is true. It returns false for any
// other variable.
func (s *script) assignLocal(assign *syntax.Assign, declares bool) bool {
	owner := s.frameOf(assign.Name.Value)
	if declares && len(s.frames) > 0 {
		owner = s.frames[len(s.frames)-1]
	}
	if owner == nil {
		return false
	}
	value := HiddenMark
	if s.branches == owner.branches && assign.Value != nil && !assign.Append && assign.Index == nil {
		value = s.marked(assign.Value)
	}
	owner.locals[assign.Name.Value] = value
	return true
}

// local returns an argument or local variable of the running functions. ok is false for other names.
func (s *script) local(name string) (value string, ok bool) {
	if len(s.frames) == 0 {
		return "", false
	}
	running, owner := s.frames[len(s.frames)-1], s.frameOf(name)
	switch position, err := strconv.Atoi(name); {
	case owner != nil:
		value = owner.locals[name]
	case err != nil || position < 1:
		return "", false
	case position <= len(running.arguments):
		value = running.arguments[position-1]
	case !running.counted:
		value = HiddenMark
	}
	if s.grown += len(value); s.grown > maxExpanded {
		return HiddenMark, true
	}
	return value, true
}

// localPart evaluates $NAME, ${NAME:?MESSAGE} and ${NAME:-DEFAULT} for an argument or local variable.
// ok is false for any other part of a word.
func (s *script) localPart(part syntax.WordPart) (value string, ok bool) {
	parameter, ok := part.(*syntax.ParamExp)
	if !ok || len(s.frames) == 0 || isTransformed(parameter) {
		return "", false
	}
	value, ok = s.local(parameter.Param.Value)
	switch expansion := parameter.Exp; {
	case !ok || expansion == nil || expansion.Op == syntax.ErrorUnsetOrNull || expansion.Op == syntax.ErrorUnset:
		return value, ok
	case expansion.Op != syntax.DefaultUnsetOrNull:
		return "", false
	case value == "" && expansion.Word != nil:
		return s.marked(expansion.Word), true
	default:
		return value, true
	}
}

// isUnreachable reports whether nothing can call a function, because only its declaration names it.
func (s *script) isUnreachable(name string) bool {
	return (s.forPod() || s.traced()) && !s.sources && strings.Count(s.source.Text, name) == 1
}
