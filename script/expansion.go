package script

import (
	"regexp"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/pattern"
	"mvdan.cc/sh/v3/syntax"
)

// The names under which an Environment can hold the output of the hostname command. No real
// variable has them.
const (
	ShortHostname = "hostname -s"
	FullHostname  = "hostname -f"
	HostAddress   = "hostname -i"
)

var hostnameOptions = map[string]string{
	"": "HOSTNAME", "-s": ShortHostname, "--short": ShortHostname, "-f": FullHostname, "--fqdn": FullHostname, "-i": HostAddress,
}

// substitution evaluates $(NAME), which the kubelet expands if NAME is a container variable, and the
// commands that take a pod's name apart.
func (s *script) substitution(part *syntax.CmdSubst) (value string, known bool) {
	if len(part.Stmts) != 1 {
		return "", false
	}
	call, ok := part.Stmts[0].Cmd.(*syntax.CallExpr)
	if ok && len(call.Assigns) == 0 && len(call.Args) == 1 && !part.Backquotes {
		if name := call.Args[0].Lit(); name != "hostname" || !s.forPod() {
			return s.lookUp(name)
		}
	}
	if !s.forPod() {
		return "", false
	}
	return s.piped(part.Stmts[0])
}

// maxTrimmed bounds the values and patterns of ${NAME#PATTERN} and its relatives, whose cost is
// quadratic.
const maxTrimmed = 256

// trim evaluates ${NAME#PATTERN}, ${NAME##PATTERN}, ${NAME%PATTERN} and ${NAME%%PATTERN}, with
// which start scripts take the ordinal from a pod's name.
func (s *script) trim(part *syntax.ParamExp) (value string, known bool) {
	op := part.Exp.Op
	prefix, longest := op == syntax.RemSmallPrefix || op == syntax.RemLargePrefix, op == syntax.RemLargePrefix || op == syntax.RemLargeSuffix
	if !prefix && !longest && op != syntax.RemSmallSuffix || part.Exp.Word == nil {
		return "", false
	}
	value, known = s.lookUp(part.Param.Value)
	glob := part.Exp.Word.Lit()
	if !known || glob == "" || max(len(value), len(glob)) > maxTrimmed {
		return "", false
	}
	expression, err := pattern.Regexp(glob, pattern.EntireString)
	if err != nil {
		return "", false
	}
	form, err := regexp.Compile(expression)
	if err != nil {
		return "", false
	}
	for i := range len(value) + 1 {
		length := i
		if longest {
			length = len(value) - i
		}
		if prefix && form.MatchString(value[:length]) {
			return value[length:], true
		}
		if rest := len(value) - length; !prefix && form.MatchString(value[rest:]) {
			return value[:rest], true
		}
	}
	return value, true
}

// arithmetic evaluates sums, differences and products of small decimal numbers and variables.
func (s *script) arithmetic(expression syntax.ArithmExpr) (value int64, known bool) {
	const limit = 1 << 31
	switch e := expression.(type) {
	case *syntax.ParenArithm:
		return s.arithmetic(e.X)
	case *syntax.Word:
		text, ok := s.parts(e.Parts, true)
		if ok && syntax.ValidName(text) {
			text, ok = s.lookUp(text)
		}
		value, err := strconv.ParseInt(text, 10, 32)
		return value, ok && err == nil && (text == "0" || !strings.HasPrefix(text, "0")) // a leading zero means octal
	case *syntax.BinaryArithm:
		x, left := s.arithmetic(e.X)
		y, right := s.arithmetic(e.Y)
		value, ok := map[syntax.BinAritOperator]int64{syntax.Add: x + y, syntax.Sub: x - y, syntax.Mul: x * y}[e.Op]
		return value, ok && left && right && -limit < value && value < limit
	default:
		return 0, false
	}
}
