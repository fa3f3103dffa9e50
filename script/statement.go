package script

import (
	"slices"

	"mvdan.cc/sh/v3/syntax"
)

// script interprets the statements of a shell script in source order. Branches are not evaluated:
// their calls are recorded, and the variables that they set become unknown.
type script struct {
	reader *Reader
	at     callContext
	source *Source
	// locals holds the variables that are not exported.
	locals Environment
	// branches is the number of enclosing branches and subshells, whose assignments may not reach
	// later statements.
	branches int
	// current is the statement being interpreted, and listed is the top-level statement of its
	// list. background is true if it runs asynchronously.
	current, listed *syntax.Stmt
	background      bool
	// owned is true while no call shares at.environment.
	owned bool
	// grown is the total size of variable expansions so far, in bytes.
	grown int
	// functions holds the declared functions. used marks those that were called, and running marks
	// those that have not returned.
	functions     map[string]*syntax.Stmt
	used, running map[string]bool
	// frames holds the calls that have not returned, if the script is read for one pod.
	frames []*frame
	// sources is true if the script includes another file.
	sources bool

	// In a trace, arrays holds the known arrays, and jumps counts the break and continue statements
	// of the enclosing loops. exited is true if the script may have ended successfully, and shifted if
	// it has changed its own arguments.
	arrays          map[string][]Word
	jumps           int
	exited, shifted bool

	// in and out are the statement's standard input and output. A nil out discards the output.
	in  Content
	out *output
}

func (s *script) statements(statements []*syntax.Stmt) {
	for _, statement := range statements {
		s.listed = statement
		s.statement(statement)
	}
}

// inBranch interprets statements that may not run.
func (s *script) inBranch(follow func()) {
	s.at.conditionals++
	s.inSubshell(follow)
	s.at.conditionals--
}

// inSubshell interprets statements that do run, but whose assignments do not escape.
func (s *script) inSubshell(follow func()) {
	s.branches++
	follow()
	s.branches--
}

func (s *script) statement(statement *syntax.Stmt) {
	if s.traced() && !s.enter(statement) {
		return
	}
	in, out, background := s.in, s.out, s.background
	s.current, s.background = statement, background || statement.Background
	var file string
	captured := output{conditionals: s.at.conditionals}
	how := Made
	for _, redirect := range statement.Redirs {
		standard := redirect.N == nil || redirect.N.Value == "1"
		switch redirect.Op {
		case syntax.RdrOut, syntax.AppOut, syntax.RdrClob, syntax.RdrAll, syntax.AppAll:
			if standard {
				file, s.out = s.word(redirect.Word).Text, &captured
				if how = Made; redirect.Op == syntax.AppOut || redirect.Op == syntax.AppAll {
					how = Added
				}
			}
		case syntax.DplOut:
			if standard {
				s.out = nil // redirected to stderr
			}
		case syntax.RdrIn:
			s.in = s.reader.Read(s.word(redirect.Word).Text)
		case syntax.Hdoc, syntax.DashHdoc:
			s.in = s.hereDocument(redirect.Hdoc)
		case syntax.WordHdoc:
			s.in = s.outputOf([]*syntax.Word{redirect.Word}).lines
		default: // other descriptor duplications
		}
	}
	s.command(statement.Cmd)
	s.in, s.out, s.background = in, out, background
	if file != "" {
		s.write(file, captured.lines, how)
	}
}

func (s *script) command(command syntax.Command) {
	if s.traced() && s.traceCompound(command) {
		return
	}
	switch command := command.(type) {
	case *syntax.CallExpr:
		s.call(command)
	case *syntax.DeclClause:
		s.declare(command)
	case *syntax.Block:
		s.statements(command.Stmts)
	case *syntax.TimeClause:
		if command.Stmt != nil {
			s.statement(command.Stmt)
		}
	case *syntax.BinaryCmd:
		s.binary(command)
	case *syntax.Subshell:
		s.inSubshell(func() { s.statements(command.Stmts) })
	case *syntax.FuncDecl:
		if command.Name == nil {
			return // an anonymous function, as in zsh, cannot be called
		}
		if s.functions == nil {
			s.functions, s.used, s.running = map[string]*syntax.Stmt{}, map[string]bool{}, map[string]bool{}
		}
		s.functions[command.Name.Value] = command.Body
	case *syntax.WhileClause:
		s.inBranch(func() { s.statements(command.Cond); s.statements(command.Do) })
	case *syntax.ForClause:
		if loop, ok := command.Loop.(*syntax.WordIter); ok {
			s.forget(loop.Name.Value)
		}
		s.inBranch(func() { s.statements(command.Do) })
	case *syntax.IfClause:
		for clause := command; clause != nil; clause = clause.Else {
			s.statements(clause.Cond)
			s.inBranch(func() { s.statements(clause.Then) })
		}
	case *syntax.CaseClause:
		for _, item := range command.Items {
			s.inBranch(func() { s.statements(item.Stmts) })
		}
	}
}

func (s *script) binary(command *syntax.BinaryCmd) {
	switch command.Op {
	case syntax.Pipe, syntax.PipeAll:
		in, out := s.in, s.out
		piped := output{conditionals: s.at.conditionals}
		s.out = &piped
		s.inSubshell(func() { s.statement(command.X) })
		s.in, s.out = piped.lines, out
		s.inSubshell(func() { s.statement(command.Y) })
		s.in = in
	case syntax.AndStmt:
		s.statement(command.X)
		if isTest(command.X) || s.traced() && endsInTest(command.X) {
			s.inBranch(func() { s.statement(command.Y) })
			return
		}
		s.statement(command.Y)
	default:
		s.statement(command.X)
		s.inBranch(func() { s.statement(command.Y) })
	}
}

// isTest reports whether a statement before && is a condition, as in an if.
func isTest(statement *syntax.Stmt) bool {
	switch command := statement.Cmd.(type) {
	case *syntax.TestClause, *syntax.ArithmCmd:
		return true
	case *syntax.BinaryCmd:
		return isTest(command.X)
	case *syntax.CallExpr:
		return len(command.Args) > 0 && slices.Contains([]string{"[", "test", "grep"}, command.Args[0].Lit())
	default:
		return false
	}
}

// declare interprets export, declare, local and similar builtins.
func (s *script) declare(clause *syntax.DeclClause) {
	exports := clause.Variant.Value == "export"
	for _, assign := range clause.Args {
		switch {
		case assign.Name == nil: // an option
		case s.assignLocal(assign, clause.Variant.Value == "local"):
		case assign.Naked:
			if local, ok := s.locals.Get(assign.Name.Value); ok && exports {
				s.environment().Set(local)
			}
		default:
			s.assign(assign, exports)
		}
	}
}

// assign sets a variable, in the environment if it is exported, and locally otherwise.
func (s *script) assign(assign *syntax.Assign, exports bool) {
	if s.assignLocal(assign, false) {
		return
	}
	if s.traced() {
		s.assignArray(assign)
	}
	set := s.value(assign)
	if _, exported := s.at.environment.Get(set.Name); exports || exported {
		s.environment().Set(set)
		return
	}
	s.locals.Set(set)
}

// value evaluates an assignment.
func (s *script) value(assign *syntax.Assign) Variable {
	set := Variable{Name: assign.Name.Value, Known: true, Place: s.source.Place, Commanded: true}
	switch {
	case assign.Append || assign.Array != nil || assign.Index != nil:
		set.Known = false
	case assign.Value != nil:
		value := s.word(assign.Value)
		set.Value, set.Shape, set.Known, set.Place = value.Text, value.Text, value.Known, value.Place
	}
	if s.branches > 0 {
		set.Known, set.Shape = false, ""
	}
	return set
}

// environment returns a writable environment for later calls. Earlier calls keep theirs.
func (s *script) environment() *Environment {
	if !s.owned {
		s.at.environment, s.owned = s.at.environment.Copy(), true
	}
	return s.at.environment
}
