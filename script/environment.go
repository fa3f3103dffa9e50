package script

import (
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// maxExpanded bounds, in bytes, what the references to other variables in one
// container may grow to: each can double what it refers to. What is longer counts as
// unknown.
const maxExpanded = 1 << 20

// Environment is the environment of a container as far as the pod tells: what the
// kubelet makes of env and envFrom, and on top of it what the command does before it
// starts the server.
type Environment struct {
	// parent is what this one adds to, nil for the container's own.
	parent *Environment
	// variables are in the order in which they are set; each name stands once.
	variables []Variable
	// index finds variables by name where there are many.
	index map[string]int
	// From are the sources of envFrom whose variables are not visible.
	From []unseen
	// links is true when the kubelet may add service-link variables.
	links bool
	// expanded is how many bytes references have grown to.
	expanded int
}

// Variable is one variable that is set in the open.
type Variable struct {
	Name  string
	Value string
	// Known is false when the value cannot be seen; value is empty then.
	Known bool
	// Shape is a value that cannot be seen as a whole, with what cannot be seen as it
	// is written: "PLAINTEXT://$(POD_IP):9092".
	Shape string
	// Place is where the value is written.
	Place Place
	// Commanded is true when the command sets or unsets the variable, so that the
	// container's env has no say.
	Commanded bool
	// Unset is true after an unset by the command.
	Unset bool
}

// unseen is something that brings variables whose names cannot be seen.
type unseen struct {
	node   *document.Node
	prefix string
}

// ReadEnvironment reads the environment of a container.
func ReadEnvironment(pod, container *document.Node, see *Resolver) *Environment {
	env := new(Environment)
	env.links = !pod.At("spec", "enableServiceLinks").IsFalse()
	entries := container.Get("env").Items()
	env.variables = make([]Variable, 0, len(entries))
	for _, source := range container.Get("envFrom").Items() {
		env.readFrom(source, see)
	}
	for _, entry := range entries {
		name := entry.Get("name").Text()
		if name == "" {
			continue
		}
		set := Variable{Name: name, Known: true, Place: At(entry)}
		value, from := entry.Get("value"), entry.Get("valueFrom")
		switch {
		case from != nil && from.Kind != document.Null:
			text, missing := see.text(from.Get("configMapKeyRef"))
			if missing {
				continue // the kubelet leaves such a variable as it is
			}
			set.Place, set.Known = At(from), text != nil
			set.take(text)
		case value != nil:
			set.Place, set.Shape = At(value), Scalar(value)
			set.Value, set.Known = env.expand(set.Shape)
		}
		env.Set(set)
	}
	return env
}

// readFrom reads the variables that a source of envFrom brings.
func (e *Environment) readFrom(source *document.Node, see *Resolver) {
	ref, prefix := source.Get("configMapRef"), source.Get("prefix").Text()
	seen := see.ConfigMap(ref.Get("name").Text())
	switch {
	case seen.knowledge == surroundings.Found:
		for _, key := range slices.Sorted(maps.Keys(seen.Texts)) {
			if text := seen.variable(key); text != nil {
				set := Variable{Name: prefix + key, Known: true, Place: At(source)}
				set.take(text)
				e.Set(set)
			}
		}
	case seen.knowledge == surroundings.Absent && ref.Get("optional").IsTrue():
	default:
		e.From = append(e.From, unseen{source, prefix})
	}
}

// SourceName says where a valueFrom or an entry of envFrom takes its values from: "key
// listen of ConfigMap zookeeper". It is empty for any other node.
func SourceName(from *document.Node) string {
	for field, named := range map[string]string{"configMapKeyRef": "ConfigMap", "configMapRef": "ConfigMap", "secretKeyRef": "Secret", "secretRef": "Secret"} {
		ref := from.Get(field)
		name, key := ref.Get("name").Text(), ref.Get("key").Text()
		switch {
		case name == "":
		case key == "":
			return named + " " + name
		default:
			return "key " + key + " of " + named + " " + name
		}
	}
	return ""
}

// take gives a variable the value of a text; the kubelet replaces nothing in it.
func (v *Variable) take(text *ConfigText) {
	if text != nil {
		v.Value, v.Shape, v.Place.Text = text.Value, text.Value, text
	}
}

// Scalar is the text of a value: the API server takes only strings, but a file may
// hold what was meant to be one.
func Scalar(n *document.Node) string {
	switch n.Kind {
	case document.String, document.Number, document.Bool:
		return n.Value
	default:
		return ""
	}
}

// Set gives a variable its value; the last one counts.
func (e *Environment) Set(v Variable) {
	if !v.Known {
		v.Value = ""
	}
	if i := e.find(v.Name); i >= 0 {
		e.variables[i] = v
		return
	}
	e.variables = append(e.variables, v)
	switch {
	case e.index != nil:
		e.index[v.Name] = len(e.variables) - 1
	case len(e.variables) > 64:
		e.index = make(map[string]int, 2*len(e.variables))
		for i := range e.variables {
			e.index[e.variables[i].Name] = i
		}
	}
}

// find returns the place of a variable in e itself, or -1.
func (e *Environment) find(name string) int {
	if e.index != nil {
		if i, ok := e.index[name]; ok {
			return i
		}
		return -1
	}
	for i := range e.variables {
		if e.variables[i].Name == name {
			return i
		}
	}
	return -1
}

// Get returns a variable that is set, or was unset by the command.
func (e *Environment) Get(name string) (Variable, bool) {
	for ; e != nil; e = e.parent {
		if i := e.find(name); i >= 0 {
			return e.variables[i], true
		}
	}
	return Variable{}, false
}

// child returns an environment that can be changed without changing e, provided that
// e is not changed any more.
func (e *Environment) child() *Environment {
	return &Environment{parent: e, From: e.From, links: e.links}
}

// Copy returns a copy that can be changed while e is used.
func (e *Environment) Copy() *Environment {
	copied := *e
	copied.variables, copied.index = slices.Clone(e.variables), maps.Clone(e.index)
	return &copied
}

// All yields the variables that are set in the open.
func (e *Environment) All(yield func(Variable) bool) {
	for level := e; level != nil; level = level.parent {
		for _, v := range level.variables {
			if level != e {
				if now, _ := e.Get(v.Name); now.Unset || now.Place != v.Place {
					continue // hidden by what the command does
				}
			}
			if v.Unset {
				continue
			}
			if !yield(v) {
				return
			}
		}
	}
}

// Bringer returns what may bring a variable of that name from where nobody can look,
// nil when nothing does.
func (e *Environment) Bringer(name string) *document.Node {
	for _, source := range e.From {
		if strings.HasPrefix(name, source.prefix) {
			return source.node
		}
	}
	return nil
}

// expand replaces $(NAME) as the kubelet does: by a variable that is set before,
// "$$" standing for one dollar; a name that nothing sets stays as it is written.
// known is false when the value depends on what cannot be seen.
func (e *Environment) expand(text string) (expanded string, known bool) {
	dollar := strings.IndexByte(text, '$')
	if dollar < 0 || dollar == len(text)-1 {
		return text, true
	}
	var out strings.Builder
	for dollar >= 0 && dollar < len(text)-1 {
		out.WriteString(text[:dollar])
		rest := text[dollar+1:]
		end := strings.IndexByte(rest, ')')
		switch {
		case rest[0] == '$':
			out.WriteByte('$')
			text = rest[1:]
		case rest[0] != '(' || end < 0:
			out.WriteString(text[dollar : dollar+2])
			text = rest[1:]
		default:
			name := rest[1:end]
			value, ok := e.Get(name)
			switch {
			case ok && !value.Known:
				return "", false
			case ok:
				out.WriteString(value.Value)
			case e.mayComeFromOutside(name):
				return "", false
			default:
				out.WriteString("$(" + name + ")")
			}
			text = rest[end+1:]
		}
		dollar = strings.IndexByte(text, '$')
		if e.expanded+out.Len() > maxExpanded {
			return "", false
		}
	}
	out.WriteString(text)
	e.expanded += out.Len()
	return out.String(), true
}

// mayComeFromOutside reports whether a variable that the container does not set can
// be there all the same: by envFrom, or from a Service.
func (e *Environment) mayComeFromOutside(name string) bool {
	if e.Bringer(name) != nil {
		return true
	}
	isLink := strings.HasSuffix(name, "_SERVICE_HOST") || strings.HasSuffix(name, "_PORT") ||
		strings.Contains(name, "_SERVICE_PORT") || strings.Contains(name, "_PORT_")
	// The API server's own Service is announced even without service links.
	return isLink && (e.links || strings.HasPrefix(name, "KUBERNETES_"))
}

// RefersToConfigMaps reports whether a variable of a container comes from a ConfigMap.
func RefersToConfigMaps(container *document.Node) bool {
	return slices.ContainsFunc(container.Get("env").Items(), func(entry *document.Node) bool {
		return entry.At("valueFrom", "configMapKeyRef") != nil
	}) || slices.ContainsFunc(container.Get("envFrom").Items(), func(source *document.Node) bool {
		return source.Get("configMapRef") != nil
	})
}
