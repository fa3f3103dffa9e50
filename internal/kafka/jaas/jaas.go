// Package jaas parses sasl.jaas.config, of a client or of a broker's listener.
package jaas

import (
	"regexp"
	"strings"
)

const optionSyntax = `([\w.-]+)\s*=\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^\s;"']+)\s*`

var (
	entry  = regexp.MustCompile(`^([\w.$]+)\s+(?i:required|requisite|sufficient|optional)\s*((?:` + optionSyntax + `)*);$`)
	option = regexp.MustCompile(optionSyntax)
	escape = regexp.MustCompile(`\\.`)
	// controlEscapes are those of Java's StreamTokenizer. Before any other character, a backslash
	// only quotes it.
	controlEscapes = map[string]string{`\a`: "\a", `\b`: "\b", `\f`: "\f", `\n`: "\n", `\r`: "\r", `\t`: "\t", `\v`: "\v"}
)

// Parse returns the class of the login module and its options. module is empty unless text is one valid entry.
func Parse(text string) (module string, options map[string]string) {
	found := entry.FindStringSubmatch(strings.TrimSpace(text))
	if found == nil {
		return "", nil
	}
	options = map[string]string{}
	for _, one := range option.FindAllStringSubmatch(found[2], -1) {
		options[one[1]] = unquote(one[2])
	}
	return found[1], options
}

func unquote(value string) string {
	if value[0] != '"' && value[0] != '\'' {
		return value
	}
	return escape.ReplaceAllStringFunc(value[1:len(value)-1], func(escaped string) string {
		if control, ok := controlEscapes[escaped]; ok {
			return control
		}
		return escaped[1:]
	})
}
