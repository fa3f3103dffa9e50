package script

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// piped returns the line that a pipeline of echo, hostname, rev and cut prints. Scripts take a pod's
// name apart with these.
func (s *script) piped(statement *syntax.Stmt) (line string, known bool) {
	pipe, ok := statement.Cmd.(*syntax.BinaryCmd)
	if !ok {
		switch program, operands := s.knownCall(statement); {
		case program == "hostname" && len(operands) < 2:
			return s.lookUp(hostnameOptions[strings.Join(operands, "")])
		case program == "echo" && len(operands) == 1:
			return operands[0], !strings.HasPrefix(operands[0], "-") && !strings.ContainsAny(operands[0], "\\\n")
		default:
			return "", false
		}
	}
	if line, known = s.piped(pipe.X); !known || pipe.Op != syntax.Pipe {
		return "", false
	}
	switch program, operands := s.knownCall(pipe.Y); {
	case program == "rev" && len(operands) == 0:
		letters := []rune(line)
		slices.Reverse(letters)
		return string(letters), true
	case program == "cut":
		return cutField(line, operands)
	default:
		return "", false
	}
}

// knownCall returns the program and operands of a simple command, or "" if any is unknown.
func (s *script) knownCall(statement *syntax.Stmt) (program string, operands []string) {
	call, ok := statement.Cmd.(*syntax.CallExpr)
	if !ok || slices.ContainsFunc(statement.Redirs, func(r *syntax.Redirect) bool { return r.N == nil || r.N.Value != "2" }) {
		return "", nil
	}
	var texts []string
	for _, word := range s.words(call.Args) {
		if !word.Known {
			return "", nil
		}
		texts = append(texts, word.Text)
	}
	if len(texts) == 0 || s.functions[texts[0]] != nil {
		return "", nil
	}
	return path.Base(texts[0]), texts[1:]
}

// cutField evaluates cut with a delimiter and one field.
func cutField(line string, operands []string) (field string, known bool) {
	options := map[string]string{}
	for i := 0; i < len(operands); i++ {
		switch option := operands[i]; {
		case len(option) > 2:
			options[option[:2]] = option[2:]
		case i+1 < len(operands):
			i++
			options[option] = operands[i]
		default:
			return "", false
		}
	}
	number, err := strconv.Atoi(options["-f"])
	if err != nil || number < 1 || len(options) != 2 || len(options["-d"]) != 1 {
		return "", false
	}
	switch fields := strings.Split(line, options["-d"]); {
	case len(fields) == 1:
		return line, true // cut prints a line without the delimiter in full
	case number > len(fields):
		return "", true
	default:
		return fields[number-1], true
	}
}
