package script

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// wrapper is a program that executes the rest of its command line, such as env or tini.
type wrapper struct {
	// operands is the number of operands before the wrapped command.
	operands int
	// valued lists the option letters that take a value.
	valued string
}

var wrappers = map[string]wrapper{
	"exec": {valued: "a"}, "command": {}, "builtin": {}, "env": {valued: "uCS"}, "nohup": {}, "time": {},
	"nice": {valued: "n"}, "ionice": {valued: "cn"}, "stdbuf": {valued: "ioe"}, "timeout": {operands: 1, valued: "ks"},
	"tini": {valued: "pe"}, "tini-static": {valued: "pe"}, "dumb-init": {valued: "r"}, "catatonit": {}, "docker-init": {},
	"gosu": {operands: 1}, "su-exec": {operands: 1}, "sudo": {valued: "ugCDhpRrTt"}, "busybox": {},
}

var shells = []string{"sh", "bash", "dash", "ash", "ksh", "zsh"}

// unwrap returns the wrapped command and its environment.
func (w wrapper) unwrap(words []Word, env *Environment) ([]Word, *Environment) {
	operands, changed := w.operands, false
	for len(words) > 0 {
		text := words[0].Text
		name, value, assigned := strings.Cut(text, "=")
		switch {
		case text == "--":
			words = words[1:]
			return words[min(operands, len(words)):], env
		case len(text) > 1 && text[0] == '-':
			if len(text) == 2 && strings.ContainsRune(w.valued, rune(text[1])) && len(words) > 1 {
				words = words[1:]
			}
		case assigned && syntax.ValidName(name):
			if !changed {
				env, changed = env.Copy(), true
			}
			env.Set(Variable{Name: name, Value: value, Known: words[0].Known, Place: words[0].Place, Commanded: true})
		case operands > 0:
			operands--
		default:
			return words, env
		}
		words = words[1:]
	}
	return nil, env
}

// shellOperands skips a shell's options. isScript is true if the first operand is a script rather
// than a file name.
func shellOperands(words []Word) (operands []Word, isScript bool) {
	for len(words) > 0 {
		option := words[0].Text
		if len(option) < 2 || option[0] != '-' && option[0] != '+' {
			break
		}
		words = words[1:]
		if option == "--" {
			break
		}
		if strings.HasPrefix(option, "--") {
			continue
		}
		isScript = isScript || option[0] == '-' && strings.ContainsRune(option, 'c')
		if strings.HasSuffix(option, "o") && len(words) > 0 {
			words = words[1:] // skip the shell option's name
		}
	}
	return words, isScript
}

// isShell reports whether a file is a shell script, according to its shebang. Shells also run a
// file without one as a script.
func isShell(text string) bool {
	first, _, _ := strings.Cut(text, "\n")
	interpreter, given := strings.CutPrefix(first, "#!")
	if !given {
		return true
	}
	return slices.ContainsFunc(strings.Fields(interpreter), func(field string) bool { return slices.Contains(shells, path.Base(field)) })
}
