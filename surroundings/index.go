package surroundings

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
)

// objectIndex indexes the objects in manifests by scope and name.
type objectIndex map[scope]map[string]objectRef

// scope is a kind in a namespace.
type scope struct {
	kind      Kind
	namespace string
}

// objectRef points to an object in a packed document, which is unpacked on demand. The document is
// nil if the object has conflicting definitions.
type objectRef struct {
	in *document.Packed
	// path holds the object's index in each enclosing list, outermost first.
	path []int
	// all is set if the object has several different definitions.
	all *definitions
}

// object returns the object, or the zero Object if it has conflicting definitions. Callers share
// the tree for as long as any of them holds it.
func (d objectRef) object() Object {
	if d.in == nil {
		return Object{}
	}
	doc := d.in.Document()
	root := doc.Root
	for _, item := range d.path {
		root = root.Get("items").Items()[item]
	}
	return Object{root, doc}
}

// add indexes a definition, and reports whether the object now has conflicting ones.
func (o objectIndex) add(at scope, name string, object Object, path []int) (conflicting bool) {
	if o[at] == nil {
		o[at] = map[string]objectRef{}
	}
	ref := objectRef{in: object.Document.Pack(), path: path}
	if before, ok := o[at][name]; ok {
		all := before.all
		if all == nil {
			all = &definitions{refs: []objectRef{before}}
		}
		all.add(at.kind, ref)
		ref = objectRef{all: all}
		if versions := all.versions(at.kind); len(versions) == 1 && !all.truncated {
			ref.in, ref.path = versions[0].from.in, versions[0].from.path
		}
	}
	o[at][name] = ref
	return ref.in == nil
}

// maxDefinitions limits the different definitions that are kept of one object.
const maxDefinitions = 16

// definitions holds the different definitions of one object.
type definitions struct {
	refs []objectRef
	// truncated is true if there are more than maxDefinitions.
	truncated bool
}

// add keeps a definition. It replaces an earlier one that is equivalent.
func (d *definitions) add(kind Kind, ref objectRef) {
	object := ref.object()
	at := slices.IndexFunc(d.refs, func(other objectRef) bool { return same(kind, other.object(), object) })
	switch {
	case at >= 0:
		d.refs[at] = ref
	case len(d.refs) == maxDefinitions:
		d.truncated = true
	default:
		d.refs = append(d.refs, ref)
	}
}
