package document

import "slices"

// This file has Editor methods for pods. A template argument is a pod or pod template, and a
// container argument is one of its containers.

// SetAnnotation sets an annotation of a pod or template.
func (e *Editor) SetAnnotation(template *Node, name, value string) {
	metadata := e.Ensure(template, "metadata", Mapping)
	e.setIn(metadata, "annotations", name, NewString(value))
}

// SetLabel sets a label of a pod or template.
func (e *Editor) SetLabel(template *Node, name, value string) {
	metadata := e.Ensure(template, "metadata", Mapping)
	e.setIn(metadata, "labels", name, NewString(value))
}

// SetSpec sets a field of a pod's spec.
func (e *Editor) SetSpec(template *Node, field string, value *Node) {
	e.setIn(template, "spec", field, value)
}

// AppendSpec appends a value to a list in a pod's spec.
func (e *Editor) AppendSpec(template *Node, field string, value *Node) {
	e.appendTo(template.Get("spec"), field, value)
}

// setIn sets a key in the mapping parent[name]. A missing mapping is created with the key in a
// single operation.
func (e *Editor) setIn(parent *Node, name, key string, value *Node) {
	if current := parent.Get(name); current != nil && current.Kind == Mapping {
		e.Set(current, key, value)
		return
	}
	e.Set(parent, name, NewMapping(value.WithKey(key)))
}

// SetEnv sets a container's environment variable to a literal value. If the variable is defined
// several times, it changes the last one, which the kubelet uses. A valueFrom is removed, because
// the API server does not allow both.
func (e *Editor) SetEnv(container *Node, name, value string) {
	literal := NewMapping(NewString(name).WithKey("name"), NewString(value).WithKey("value"))
	switch entry := EnvEntry(container, name); {
	case entry == nil:
		e.appendTo(container, "env", literal)
	case entry.Get("valueFrom") != nil:
		e.Replace(entry, literal)
	default:
		e.Set(entry, "value", NewString(value))
	}
}

// EnvEntry returns the last env entry with the given name, or nil.
func EnvEntry(container *Node, name string) *Node {
	entries := container.Get("env").Items()
	for _, entry := range slices.Backward(entries) {
		if entry.Get("name").Text() == name {
			return entry
		}
	}
	return nil
}

// AppendArgs appends to a container's args.
func (e *Editor) AppendArgs(container *Node, arguments ...string) {
	for _, argument := range arguments {
		e.appendTo(container, "args", NewString(argument))
	}
}

// AppendCommand appends to a container's command.
func (e *Editor) AppendCommand(container *Node, words ...string) {
	for _, word := range words {
		e.appendTo(container, "command", NewString(word))
	}
}

// AppendItem appends an item to a list in a pod spec or container, such as volumes or env.
func (e *Editor) AppendItem(parent *Node, name string, item *Node) { e.appendTo(parent, name, item) }

// appendTo appends to the sequence parent[name]. A missing sequence is created with the value in a
// single operation.
func (e *Editor) appendTo(parent *Node, name string, value *Node) {
	if current := parent.Get(name); current != nil && current.Kind == Sequence {
		e.Append(current, value)
		return
	}
	e.Set(parent, name, NewSequence(value))
}
