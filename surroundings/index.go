package surroundings

import "github.com/sluice-dev/sluice/document"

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
	// item is the object's index in a list, or wholeDocument.
	item int
}

// wholeDocument is the item index of an object that is not in a list.
const wholeDocument = -1

// object returns the object, or the zero Object if it has conflicting definitions. Callers share
// the tree for as long as any of them holds it.
func (d objectRef) object() Object {
	if d.in == nil {
		return Object{}
	}
	doc := d.in.Document()
	if d.item == wholeDocument {
		return Object{doc.Root, doc}
	}
	return Object{doc.Root.Get("items").Items()[d.item], doc}
}

func (o objectIndex) add(at scope, name string, object Object, item int) {
	if o[at] == nil {
		o[at] = map[string]objectRef{}
	}
	described := objectRef{object.Document.Pack(), item}
	if before, ok := o[at][name]; ok && !same(at.kind, before.object(), object) {
		described.in = nil
	}
	o[at][name] = described
}

// same reports whether two definitions of an object are equal. For ConfigMaps it compares only the
// data.
func same(kind Kind, a, b Object) bool {
	if a.Root != nil && kind == configMapKind {
		return readConfigMap(a).same(readConfigMap(b))
	}
	return a.Root != nil && document.Equal(a.Root, b.Root)
}
