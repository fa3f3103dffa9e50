package script

import (
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// maxExpanded limits the total size of variable expansions per container, in bytes, because each
// reference can double a value. Values beyond the limit are unknown.
const maxExpanded = 1 << 20

// Environment is a container's environment as far as the pod determines it: env and envFrom as the
// kubelet resolves them, plus the changes that the command makes before it starts the server.
type Environment struct {
	// parent is the environment that this one extends, or nil for the container's own.
	parent *Environment
	// variables is in definition order, with each name once.
	variables []Variable
	// index maps names to positions once there are many variables.
	index map[string]int
	// From lists the envFrom sources whose variables are unknown.
	From []unknownSource
	// links is true if the kubelet may add service link variables.
	links bool
	// expanded is the total size of expansions so far, in bytes.
	expanded int
}

// Variable is an explicitly set environment variable.
type Variable struct {
	Name  string
	Value string
	// Known is false if the value cannot be determined. Value is then empty.
	Known bool
	// Shape is a partly known value with its unknown parts as written, such as
	// "PLAINTEXT://$(POD_IP):9092".
	Shape string
	// Place is where the value is written.
	Place Place
	// Commanded is true if the command sets or unsets the variable, overriding the container's env.
	Commanded bool
	// Unset is true if the command unsets the variable.
	Unset bool
}

// unknownSource is a source of variables whose names are unknown.
type unknownSource struct {
	node   *document.Node
	prefix string
}

// ReadEnvironment resolves a container's env and envFrom. resolver may be nil.
func ReadEnvironment(pod, container *document.Node, resolver *Resolver) *Environment {
	env := new(Environment)
	env.links = !pod.At("spec", "enableServiceLinks").IsFalse()
	entries := container.Get("env").Items()
	env.variables = make([]Variable, 0, len(entries))
	for _, source := range container.Get("envFrom").Items() {
		env.readFrom(source, resolver)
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
			text, missing := resolver.text(from.Get("configMapKeyRef"))
			if missing {
				continue // the kubelet skips a missing optional key
			}
			set.Place, set.Known = At(from), text != nil
			set.setFrom(text)
		case value != nil:
			set.Place, set.Shape = At(value), Scalar(value)
			set.Value, set.Known = env.expand(set.Shape)
		}
		env.Set(set)
	}
	return env
}

// readFrom adds the variables of an envFrom source.
func (e *Environment) readFrom(source *document.Node, resolver *Resolver) {
	ref, prefix := source.Get("configMapRef"), source.Get("prefix").Text()
	seen := resolver.ConfigMap(ref.Get("name").Text())
	switch {
	case seen.knowledge == surroundings.Found:
		for _, key := range slices.Sorted(maps.Keys(seen.Texts)) {
			if text := seen.variable(key); text != nil {
				set := Variable{Name: prefix + key, Known: true, Place: At(source)}
				set.setFrom(text)
				e.Set(set)
			}
		}
	case seen.knowledge == surroundings.Absent && ref.Get("optional").IsTrue():
	default:
		e.From = append(e.From, unknownSource{source, prefix})
	}
}

// SourceName describes a valueFrom or an envFrom entry, as in "key listen of ConfigMap zookeeper".
// It returns "" for any other node.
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

// setFrom sets the variable from a ConfigMap entry, which the kubelet does not expand.
func (v *Variable) setFrom(text *ConfigText) {
	if text != nil {
		v.Value, v.Shape, v.Place.Text = text.Value, text.Value, text
	}
}

// Scalar returns the text of a string, number or boolean. The API server accepts only strings here,
// but manifests may omit the quotes.
func Scalar(n *document.Node) string {
	switch n.Kind {
	case document.String, document.Number, document.Bool:
		return n.Value
	default:
		return ""
	}
}

// Set sets a variable, replacing any earlier value.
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

// find returns the index of a variable in e itself, ignoring parents, or -1.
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

// Get returns a variable, including one that the command has unset.
func (e *Environment) Get(name string) (Variable, bool) {
	for ; e != nil; e = e.parent {
		if i := e.find(name); i >= 0 {
			return e.variables[i], true
		}
	}
	return Variable{}, false
}

// child returns an environment that can be changed without affecting e. e must not be changed
// afterward.
func (e *Environment) child() *Environment {
	return &Environment{parent: e, From: e.From, links: e.links}
}

// Copy returns an independent copy.
func (e *Environment) Copy() *Environment {
	copied := *e
	copied.variables, copied.index = slices.Clone(e.variables), maps.Clone(e.index)
	return &copied
}

// All yields the explicitly set variables.
func (e *Environment) All(yield func(Variable) bool) {
	for level := e; level != nil; level = level.parent {
		for _, v := range level.variables {
			if level != e {
				if now, _ := e.Get(v.Name); now.Unset || now.Place != v.Place {
					continue // overridden by the command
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

// Bringer returns an unreadable source that may set the named variable, or nil.
func (e *Environment) Bringer(name string) *document.Node {
	for _, source := range e.From {
		if strings.HasPrefix(name, source.prefix) {
			return source.node
		}
	}
	return nil
}

// expand expands $(NAME) as the kubelet does: it uses earlier variables, turns "$$" into "$", and
// leaves undefined references as written. known is false if the result depends on an unknown value.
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

// mayComeFromOutside reports whether envFrom or a service link may set a variable that the
// container does not set explicitly.
func (e *Environment) mayComeFromOutside(name string) bool {
	if e.Bringer(name) != nil {
		return true
	}
	isLink := strings.HasSuffix(name, "_SERVICE_HOST") || strings.HasSuffix(name, "_PORT") ||
		strings.Contains(name, "_SERVICE_PORT") || strings.Contains(name, "_PORT_")
	// The variables of the kubernetes Service are set even without service links.
	return isLink && (e.links || strings.HasPrefix(name, "KUBERNETES_"))
}

// RefersToConfigMaps reports whether a container takes any variable from a ConfigMap.
func RefersToConfigMaps(container *document.Node) bool {
	return slices.ContainsFunc(container.Get("env").Items(), func(entry *document.Node) bool {
		return entry.At("valueFrom", "configMapKeyRef") != nil
	}) || slices.ContainsFunc(container.Get("envFrom").Items(), func(source *document.Node) bool {
		return source.Get("configMapRef") != nil
	})
}
