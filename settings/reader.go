package settings

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/waivers"
)

// field is an allowed mapping key and the function that parses its value.
type field struct {
	key  string
	read func(*yaml.Node)
}

// reader walks the nodes of a settings file and collects errors.
type reader struct {
	name     string
	names    Names
	problems []error
}

func (r *reader) fail(line, column int, format string, arguments ...any) {
	message := fmt.Sprintf(format, arguments...)
	r.problems = append(r.problems, fmt.Errorf("%s:%d:%d: %s", r.name, line, column, message))
}

// parse returns the root of the file's only document, or nil if the file is empty or invalid.
func (r *reader) parse(data []byte) *yaml.Node {
	file := document.NewFile(r.name, data)
	if stray := file.Stray(); stray != nil {
		r.problems = append(r.problems, stray)
		return nil
	}
	var documents []yaml.Node
	if err := yaml.Load(file.Data, &documents, yaml.WithAllDocuments()); err != nil {
		if at, ok := errors.AsType[*yaml.LoadError](err); ok && at.Mark.Line > 0 {
			r.fail(at.Mark.Line, at.Mark.Column, "%s", at.Message)
		} else {
			r.problems = append(r.problems, fmt.Errorf("%s: %w", r.name, err))
		}
		return nil
	}
	documents = slices.DeleteFunc(documents, isEmpty) // for example after a trailing ---
	if len(documents) > 1 {
		second := documents[1]
		r.fail(second.Line, second.Column, "unexpected second document; a settings file must contain only one")
	}
	if len(documents) == 0 {
		return nil
	}
	return documents[0].Content[0]
}

func isEmpty(doc yaml.Node) bool {
	return len(doc.Content) == 0 || doc.Content[0].Kind == yaml.ScalarNode && doc.Content[0].Tag == "!!null"
}

// mapping parses each value of a mapping with the field for its key. what names the mapping in
// errors.
func (r *reader) mapping(n *yaml.Node, what string, fields ...field) {
	n = resolve(n)
	if n.Kind != yaml.MappingNode {
		r.fail(n.Line, n.Column, "%s must be a mapping with the keys %s", what, keys(fields))
		return
	}
	seen := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		at := slices.IndexFunc(fields, func(f field) bool { return f.key == key.Value })
		if key.Kind != yaml.ScalarNode || at < 0 {
			r.fail(key.Line, key.Column, "unknown key %q: %s accepts %s", key.Value, what, keys(fields))
			continue
		}
		if line, twice := seen[key.Value]; twice {
			r.fail(key.Line, key.Column, "duplicate key %s, first defined on line %d", key.Value, line)
			continue
		}
		seen[key.Value] = key.Line
		fields[at].read(value)
	}
}

// choose parses an enumerated value. An unquoted off is accepted, although YAML 1.1 treats it as a
// boolean, because no other meaning is possible here.
func choose[T ~string](r *reader, n *yaml.Node, into *T, allowed []T) {
	n = resolve(n)
	value := T(n.Value)
	if n.Kind != yaml.ScalarNode || !slices.Contains(allowed, value) {
		r.fail(n.Line, n.Column, "%s is not allowed here: use %s", describeNode(n), list(allowed, " or "))
		return
	}
	*into = value
}

// text parses a non-empty string.
func (r *reader) text(n *yaml.Node, into *string) {
	n = resolve(n)
	if n.Kind != yaml.ScalarNode || n.Tag != "!!str" || n.Value == "" {
		r.fail(n.Line, n.Column, "%s is not allowed here: use a non-empty string", describeNode(n))
		return
	}
	*into = n.Value
}

// boolean parses a YAML 1.2 boolean.
func (r *reader) boolean(n *yaml.Node, into *bool) {
	n = resolve(n)
	if n.Kind != yaml.ScalarNode || n.Tag != "!!bool" {
		r.fail(n.Line, n.Column, "%s is not allowed here: use true or false", describeNode(n))
		return
	}
	*into = strings.EqualFold(n.Value, "true")
}

// ports parses a list of port numbers.
func (r *reader) ports(n *yaml.Node, into *[]int) {
	n = resolve(n)
	if n.Kind != yaml.SequenceNode {
		r.fail(n.Line, n.Column, "%s is not allowed here: use a list of ports, such as [9092, 9093]", describeNode(n))
		return
	}
	ports := make([]int, 0, len(n.Content))
	for _, item := range n.Content {
		item = resolve(item)
		port, err := strconv.Atoi(item.Value)
		if item.Kind != yaml.ScalarNode || item.Tag != "!!int" || err != nil || port < 1 || port > HighestPort {
			r.fail(item.Line, item.Column, "%s is not allowed here: use a port from 1 to %d", describeNode(item), HighestPort)
			continue
		}
		ports = append(ports, port)
	}
	*into = ports
}

var (
	registryRegexp = lazyRegexp(RegistryPattern)
	nameRegexp     = lazyRegexp(NamePattern)
	imageRegexp    = lazyRegexp(ImagePattern)
	timeoutRegexp  = lazyRegexp(TimeoutPattern)
)

// lazyRegexp compiles a pattern on first use, because compiling is slow compared with most
// commands.
func lazyRegexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// matching parses a string that must match a pattern. what describes the allowed values in errors.
func (r *reader) matching(n *yaml.Node, into *string, form func() *regexp.Regexp, what string) {
	n = resolve(n)
	if n.Kind != yaml.ScalarNode || n.Tag != "!!str" || n.Value == "" || !form().MatchString(n.Value) {
		r.fail(n.Line, n.Column, "%s is not allowed here: use %s", describeNode(n), what)
		return
	}
	*into = n.Value
}

// timeout parses a duration such as 1m30s.
func (r *reader) timeout(n *yaml.Node, into *time.Duration) {
	var text string
	r.matching(n, &text, timeoutRegexp, "a duration such as 90s or 3m")
	if duration, err := time.ParseDuration(text); err == nil {
		*into = duration
	}
}

// resolve follows an alias. Recursive anchors are not a concern, because the settings have no
// recursive fields.
func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode && n.Alias != nil {
		return n.Alias
	}
	return n
}

func describeNode(n *yaml.Node) string {
	switch {
	case n.Kind == yaml.MappingNode:
		return "a mapping"
	case n.Kind == yaml.SequenceNode:
		return "a list"
	case n.Tag == "!!null":
		return "an empty value"
	default:
		return fmt.Sprintf("%q", n.Value)
	}
}

func keys(fields []field) string {
	return list(strs.Of(fields, func(f field) string { return f.key }), " and ")
}

// list joins names as in "a, b or c".
func list[T ~string](names []T, last string) string {
	var text strings.Builder
	for i, name := range names {
		switch {
		case i == 0:
		case i == len(names)-1:
			text.WriteString(last)
		default:
			text.WriteString(", ")
		}
		text.WriteString(string(name))
	}
	return text.String()
}

// freeMapping parses a mapping with arbitrary non-empty keys.
func (r *reader) freeMapping(n *yaml.Node, what string, read func(key, value *yaml.Node)) {
	n = resolve(n)
	if n.Kind != yaml.MappingNode {
		r.fail(n.Line, n.Column, "%s must be a mapping", what)
		return
	}
	seen := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := resolve(n.Content[i])
		switch line, twice := seen[key.Value]; {
		case key.Kind != yaml.ScalarNode || key.Value == "":
			r.fail(key.Line, key.Column, "%s is not allowed here: use a name", describeNode(key))
		case twice:
			r.fail(key.Line, key.Column, "duplicate key %s, first defined on line %d", key.Value, line)
		default:
			seen[key.Value] = key.Line
			read(key, n.Content[i+1])
		}
	}
}

// waivers parses the waivers section.
func (r *reader) waivers(n *yaml.Node, into *[]waivers.Waiver) {
	read, wrong := waivers.Read(resolve(n), true, func(rule string) bool {
		return r.names.Unread || r.names.Rules != nil && slices.Contains(r.names.Rules(), rule)
	})
	*into = read
	for _, problem := range wrong {
		r.fail(problem.Line, problem.Column, "%v", problem)
	}
}
