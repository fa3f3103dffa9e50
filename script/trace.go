package script

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/sluice-dev/sluice/document"
)

// Limits of a trace. Nested loops multiply, so statements are counted as they are interpreted.
const (
	maxTracedCalls      = 4096
	maxTracedStatements = 50_000
)

// Trace lists every call of a container with its actual arguments, and says what it could not follow.
type Trace struct {
	Calls       []Call
	Environment *Environment
	// Scripts lists the ConfigMap entries that were interpreted.
	Scripts []*ConfigText
	// Skipped lists the script files that are run or sourced but could not be read.
	Skipped []string
	// Dynamic is true if text that is computed at run time is run as a command, as with eval.
	Dynamic bool
	// Incomplete is true if a script could not be parsed or exceeds a limit.
	Incomplete bool

	statements int
}

// TraceCommand interprets a container's command for its effects on other systems. Unlike
// ReadCommand, it unrolls loops over known words, passes arguments into functions and enters
// command substitutions, so one place in a script can yield many calls.
func TraceCommand(disk *Disk, container *document.Node) *Trace {
	t := &Trace{Environment: ReadEnvironment(disk.Pod, container, disk.See)}
	r := &Reader{images: disk.Images, Container: container, Environment: t.Environment, Outside: disk, trace: t}
	r.follow(commandLine(container, nil, r.Environment), callContext{environment: r.Environment})
	t.Incomplete = t.Incomplete || r.Unreadable
	return t
}

// add records a call. interpreted is true if the program is a script whose own calls were recorded.
func (t *Trace) add(words []Word, at callContext, interpreted bool) {
	program := words[0].Text
	switch {
	case interpreted:
		return
	case len(t.Calls) == maxTracedCalls:
		t.Incomplete = true
		return
	case program == "alias", !words[0].Known && strings.ContainsAny(program[strings.LastIndexByte(program, '/')+1:], "$`)}"):
		t.Dynamic = true
	case isScriptFile(program):
		t.Skipped = append(t.Skipped, program)
	}
	t.Calls = append(t.Calls, Call{Words: words, Environment: at.environment, Source: at.source, Start: at.start, Conditional: at.conditionals > 0})
}

// The following methods do nothing on a nil Trace.

func (t *Trace) markDynamic() {
	if t != nil {
		t.Dynamic = true
	}
}

func (t *Trace) markIncomplete() {
	if t != nil {
		t.Incomplete = true
	}
}

func (t *Trace) markRead(script *Source) {
	if t != nil {
		t.Scripts = append(t.Scripts, script.Place.Text)
	}
}

func (t *Trace) markSkipped(files []Word) {
	if t != nil && len(files) > 0 {
		t.Skipped = append(t.Skipped, files[0].Text)
	}
}

func (s *script) traced() bool { return s.reader.trace != nil }

// enter interprets the command substitutions of a statement. It returns false once the trace is too long.
func (s *script) enter(statement *syntax.Stmt) bool {
	t := s.reader.trace
	if t.statements++; t.statements > maxTracedStatements {
		t.Incomplete = true
		return false
	}
	out := s.out
	s.out = nil
	syntax.Walk(statement, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.CmdSubst:
			s.inSubshell(func() { s.statements(node.Stmts) })
		case *syntax.ProcSubst:
			s.inSubshell(func() { s.statements(node.Stmts) })
		case *syntax.Stmt:
			return node == statement
		default:
			return true
		}
		return false
	})
	s.out = out
	return true
}

// traceCompound interprets the loops and branches that a trace treats more exactly, and returns false
// for any other command.
func (s *script) traceCompound(command syntax.Command) bool {
	jumps := s.jumps
	switch command := command.(type) {
	case *syntax.ForClause:
		s.unroll(command)
	case *syntax.WhileClause:
		s.statements(command.Cond) // it runs at least once, as in "until COMMAND; do sleep 1; done"
		s.repeat(slices.Concat(command.Do, command.Cond))
	case *syntax.IfClause:
		s.statements(command.Cond)
		s.inBranch(func() { s.statements(command.Then) })
		if command.Else != nil {
			s.inBranch(func() { s.command(command.Else) })
		}
		return true
	case *syntax.ArithmCmd, *syntax.LetClause:
		s.forgetAssigned(command)
	case *syntax.CoprocClause:
		s.statement(command.Stmt)
	default:
		return false
	}
	s.branches, s.at.conditionals, s.jumps = s.branches-(s.jumps-jumps), s.at.conditionals-(s.jumps-jumps), jumps
	return true
}

// repeat interprets the body of a loop that runs an unknown number of times. The second pass sees
// the variables that the first made unknown.
func (s *script) repeat(body []*syntax.Stmt) {
	s.inBranch(func() { s.statements(body); s.statements(body) })
}

func (s *script) unroll(clause *syntax.ForClause) {
	loop, ok := clause.Loop.(*syntax.WordIter)
	if !ok {
		s.forgetAssigned(clause.Loop)
		s.repeat(clause.Do)
		return
	}
	items := s.words(loop.Items)
	if clause.Select || !loop.InPos.IsValid() || slices.ContainsFunc(items, func(w Word) bool { return !w.Known || isGlob(w.Text) }) {
		s.bind(loop.Name.Value, Word{})
		s.repeat(clause.Do)
		return
	}
	for _, item := range items {
		if s.reader.trace.statements > maxTracedStatements {
			return
		}
		s.bind(loop.Name.Value, item)
		s.statements(clause.Do)
	}
	if s.branches > 0 {
		s.bind(loop.Name.Value, Word{})
	}
}

func isGlob(text string) bool { return text != "*" && strings.ContainsAny(text, "*?[") }

// forgetAssigned makes the variables in an arithmetic expression unknown.
func (s *script) forgetAssigned(node syntax.Node) {
	syntax.Walk(node, func(node syntax.Node) bool {
		if name, ok := node.(*syntax.Lit); ok && syntax.ValidName(name.Value) {
			s.bind(name.Value, Word{})
		}
		return true
	})
}

// bind sets a variable in whichever scope has it.
func (s *script) bind(name string, value Word) {
	set := Variable{Name: name, Value: value.Text, Known: value.Known, Place: value.Place, Commanded: true}
	delete(s.arrays, name)
	_, exported := s.at.environment.Get(name)
	switch owner := s.frameOf(name); {
	case owner != nil && value.Known:
		owner.locals[name] = value.Text
	case owner != nil:
		owner.locals[name] = HiddenMark
	case exported:
		s.environment().Set(set)
	default:
		s.locals.Set(set)
	}
}

// traceBuiltin applies the builtins that change variables or skip later statements.
func (s *script) traceBuiltin(words []Word) {
	operands := words[1:]
	switch words[0].Text {
	case "read", "readarray", "mapfile", "getopts", "unset":
		for _, name := range operands {
			s.bind(name.Text, Word{})
		}
	case "printf":
		if len(operands) > 1 && operands[0].Text == "-v" {
			s.bind(operands[1].Text, Word{})
		}
	case "break", "continue":
		s.branches, s.at.conditionals, s.jumps = s.branches+1, s.at.conditionals+1, s.jumps+1
		s.exited = s.exited || len(operands) > 0
	case "exit": // any other status fails the pod, which its own status shows
		s.exited = s.exited || len(operands) == 0 && s.at.conditionals == 0 || len(operands) > 0 && operands[0].Text == "0"
	case "eval", "trap":
		s.reader.trace.Dynamic = true
	case "shift", "set":
		if len(s.frames) == 0 && (words[0].Text == "shift" || slices.ContainsFunc(operands, func(w Word) bool { return w.Text == "--" })) {
			s.shifted = true
		}
	}
}

// traceFunction interprets the body of a function with the words of its call.
func (s *script) traceFunction(body *syntax.Stmt, words []Word) {
	called := &frame{locals: map[string]string{}, counted: true, branches: s.branches, words: words[1:]}
	for _, word := range called.words {
		if !word.Known { // it may be any number of words
			called.counted = false
			break
		}
		called.arguments = append(called.arguments, word.Text)
	}
	conditionals, jumps := s.at.conditionals, s.jumps
	s.frames = append(s.frames, called)
	s.statement(body)
	s.frames, s.branches, s.at.conditionals, s.jumps = s.frames[:len(s.frames)-1], called.branches, conditionals, jumps
}

// shift drops arguments of the running function, and returns false if the result is unknown.
func (s *script) shift(running *frame, words []Word) bool {
	count := 1
	if len(words) > 1 {
		count, _ = strconv.Atoi(words[1].Text)
	}
	if !s.traced() || words[0].Text != "shift" || s.branches != running.branches || count < 1 || count > len(running.arguments) {
		return false
	}
	running.arguments, running.words = running.arguments[count:], running.words[count:]
	return true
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
		words = append(words, s.words([]*syntax.Word{element.Value})...)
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
	if !ok || len(w.Parts) != 1 || parameter.Param == nil || parameter.Exp != nil || parameter.Slice != nil || parameter.Repl != nil || parameter.Excl || parameter.Length {
		return nil, false
	}
	switch index, _ := parameter.Index.(*syntax.Word); {
	case index != nil && index.Lit() == "@" && s.frameOf(parameter.Param.Value) == nil:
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

// tracedWords evaluates one argument. A word that the shell would expand further is unknown.
func (s *script) tracedWords(w *syntax.Word) (words []Word) {
	if list, ok := s.expandList(w); ok {
		return list
	}
	word := s.word(w)
	if _, alone := w.Parts[0].(*syntax.ParamExp); !alone || len(w.Parts) > 1 || !word.Known {
		word.Known = word.Known && isExact(w, word.Text)
		return []Word{word}
	}
	for field := range strings.FieldsSeq(word.Text) {
		words = append(words, Word{Text: field, Known: field != "*", Place: word.Place})
	}
	return words
}

// expandsFurther matches an unquoted literal that the shell replaces with file names or several words.
var expandsFurther = regexp.MustCompile(`^\*$|\{.*(,|\.\.).*\}`)

// isExact reports whether the program receives the evaluated text of a word as one argument.
func isExact(w *syntax.Word, text string) bool {
	return !expandsFurther.MatchString(w.Lit()) && (len(w.Parts) == 1 || !maySplit(w) || !strings.ContainsAny(text, " \t\n"))
}

// endsInTest reports whether the status of a pipeline or list is that of a condition.
func endsInTest(statement *syntax.Stmt) bool {
	binary, ok := statement.Cmd.(*syntax.BinaryCmd)
	return statement.Negated || isTest(statement) || ok && (endsInTest(binary.X) || endsInTest(binary.Y))
}
