package script

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
)

// Pipeline is a shell pipeline, as the words of each command. No command is empty.
type Pipeline [][]string

// Needed returns the pipelines that must succeed for an exec probe to succeed. It understands plain
// commands and single-statement shell scripts. Variable references appear as "$".
func Needed(exec *document.Node) []Pipeline {
	return neededBy(strs.Of(exec.Get("command").Items(), (*document.Node).Text), maxShells)
}

// neededBy looks through wrappers and up to depth nested shells.
func neededBy(words []string, depth int) []Pipeline {
	program := unwrapped(words)
	if len(program) == 0 {
		return nil
	}
	if !slices.Contains(shells, path.Base(program[0])) {
		return []Pipeline{{program}}
	}
	operands, isScript := shellOperands(wordsFrom(program[1:]))
	switch {
	case len(operands) == 0 || depth == 0:
		return nil
	case !isScript: // the script file is the program
		return neededBy(textsOf(operands), depth-1)
	}
	file := new(Reader).parse(operands[0].Text)
	if file == nil || len(file.Stmts) != 1 {
		return nil
	}
	return neededByStatement(file.Stmts[0], depth-1)
}

func neededByStatement(statement *syntax.Stmt, depth int) []Pipeline {
	if statement.Negated || statement.Background {
		return nil
	}
	switch command := statement.Cmd.(type) {
	case *syntax.CallExpr:
		return neededBy(callWords(statement, command), depth)
	case *syntax.BinaryCmd:
		switch command.Op {
		case syntax.AndStmt:
			return append(neededByStatement(command.X, depth), neededByStatement(command.Y, depth)...)
		case syntax.OrStmt:
			if fails(command.Y) {
				return neededByStatement(command.X, depth)
			}
		case syntax.Pipe, syntax.PipeAll:
			if pipeline, ok := pipelineOf(statement); ok {
				return []Pipeline{pipeline}
			}
		}
	}
	return nil
}

// pipelineOf returns a statement as a single pipeline.
func pipelineOf(statement *syntax.Stmt) (pipeline Pipeline, ok bool) {
	if statement.Negated || statement.Background {
		return nil, false
	}
	switch command := statement.Cmd.(type) {
	case *syntax.CallExpr:
		words := unwrapped(callWords(statement, command))
		return Pipeline{words}, len(words) > 0
	case *syntax.BinaryCmd:
		if command.Op != syntax.Pipe && command.Op != syntax.PipeAll {
			return nil, false
		}
		left, plain := pipelineOf(command.X)
		right, ends := pipelineOf(command.Y)
		return append(left, right...), plain && ends
	default:
		return nil, false
	}
}

// fails reports whether a statement does nothing but exit with an error.
func fails(statement *syntax.Stmt) bool {
	command, ok := statement.Cmd.(*syntax.CallExpr)
	if !ok {
		return false
	}
	words := callWords(statement, command)
	return len(words) == 1 && words[0] == "false" || len(words) == 2 && words[0] == "exit" && words[1] != "0"
}

// callWords returns the words of a simple command, followed by its here-strings.
func callWords(statement *syntax.Stmt, command *syntax.CallExpr) []string {
	words := strs.Of(command.Args, func(argument *syntax.Word) string { return plainText(argument.Parts) })
	for _, redirect := range statement.Redirs {
		if redirect.Op == syntax.WordHdoc {
			words = append(words, plainText(redirect.Word.Parts))
		}
	}
	return words
}

func plainText(parts []syntax.WordPart) string {
	var text strings.Builder
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			text.WriteString(unescape(part.Value, false))
		case *syntax.SglQuoted:
			text.WriteString(part.Value)
		case *syntax.DblQuoted:
			text.WriteString(plainText(part.Parts))
		default:
			text.WriteByte('$')
		}
	}
	return text.String()
}

// unwrapped strips wrapper programs from a command line.
func unwrapped(words []string) []string {
	for len(words) > 0 {
		known, ok := wrappers[path.Base(words[0])]
		if !ok {
			return words
		}
		rest, _ := known.unwrap(wordsFrom(words[1:]), &Environment{})
		words = textsOf(rest)
	}
	return nil
}

func wordsFrom(texts []string) []Word {
	words := make([]Word, len(texts))
	for i, text := range texts {
		words[i] = Word{Text: text, Known: true}
	}
	return words
}

func textsOf(words []Word) []string {
	return strs.Of(words, func(w Word) string { return w.Text })
}
