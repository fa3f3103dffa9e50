package script

import (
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
	// Written lists the files that the scripts write.
	Written []string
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
	for _, write := range r.Wrote {
		t.Written = append(t.Written, write.File)
	}
	return t
}

// add records a call. interpreted is true if the program is a script whose own calls were
// recorded, and mounted if it is on a volume.
func (t *Trace) add(words []Word, at callContext, interpreted, mounted bool) {
	program := words[0].Text
	switch {
	case interpreted:
		return
	case len(t.Calls) == maxTracedCalls:
		t.Incomplete = true
		return
	case program == "alias", !words[0].Known && strings.ContainsAny(program[strings.LastIndexByte(program, '/')+1:], "$`)}"):
		t.Dynamic = true
	case mounted, isScriptFile(program):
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
		if counter, counts := clause.Loop.(*syntax.CStyleLoop); !counts || !s.count(counter, clause.Do) {
			s.forgetAssigned(clause.Loop)
			s.repeat(clause.Do)
		}
		return
	}
	items := s.words(loop.Items)
	if clause.Select || !loop.InPos.IsValid() || slices.ContainsFunc(items, func(w Word) bool { return !w.Known || isGlob(w.Text) && !quotesGlobs(loop.Items) }) {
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

// quotesGlobs reports whether no word can be a pattern for file names, as 'User:*' is not.
func quotesGlobs(words []*syntax.Word) bool {
	return !slices.ContainsFunc(words, func(word *syntax.Word) bool {
		return slices.ContainsFunc(word.Parts, func(part syntax.WordPart) bool {
			switch part := part.(type) {
			case *syntax.SglQuoted, *syntax.DblQuoted:
				return false
			case *syntax.Lit:
				return isGlob(part.Value)
			default:
				return true
			}
		})
	})
}

// count unrolls "for ((i = FIRST; i < END; i++))". It returns false if the rest of the loop is unknown.
func (s *script) count(loop *syntax.CStyleLoop, body []*syntax.Stmt) bool {
	start, _ := loop.Init.(*syntax.BinaryArithm)
	test, _ := loop.Cond.(*syntax.BinaryArithm)
	if start == nil || test == nil || start.Op != syntax.Assgn || test.Op != syntax.Lss && test.Op != syntax.Leq {
		return false
	}
	name := nameOf(start.X)
	next, known := s.arithmetic(start.Y)
	for known && name != "" && increments(loop.Post, name) && s.reader.trace.statements <= maxTracedStatements {
		s.reader.trace.statements++
		s.bind(name, Word{Text: strconv.FormatInt(next, 10), Known: true})
		left, leftKnown := s.arithmetic(test.X)
		right, rightKnown := s.arithmetic(test.Y)
		if !leftKnown || !rightKnown {
			return false
		}
		if left > right || left == right && test.Op == syntax.Lss {
			s.bind(name, Word{})
			return true
		}
		s.statements(body)
		next, known = s.arithmetic(start.X)
		next++
	}
	return false
}

func nameOf(expression syntax.ArithmExpr) string {
	if word, ok := expression.(*syntax.Word); ok {
		return word.Lit()
	}
	return ""
}

func increments(step syntax.ArithmExpr, name string) bool {
	switch step := step.(type) {
	case *syntax.UnaryArithm:
		return step.Op == syntax.Inc && nameOf(step.X) == name
	case *syntax.BinaryArithm:
		return step.Op == syntax.AddAssgn && nameOf(step.X) == name && nameOf(step.Y) == "1"
	default:
		return false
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

// endsInTest reports whether the status of a pipeline or list is that of a condition.
func endsInTest(statement *syntax.Stmt) bool {
	binary, ok := statement.Cmd.(*syntax.BinaryCmd)
	return statement.Negated || isTest(statement) || ok && (endsInTest(binary.X) || endsInTest(binary.Y))
}
