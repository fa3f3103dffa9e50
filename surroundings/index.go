package surroundings

import "github.com/sluice-dev/sluice/document"

// objects are those that documents describe, by place and name.
type objects map[place]map[string]described

// place is a kind in a namespace.
type place struct {
	kind      Kind
	namespace string
}

// described is an object of a document, of which the tree is made when somebody asks. One that is
// described in two ways has no document.
type described struct {
	in *document.Packed
	// item is its place in a list, or entire.
	item int
}

// entire says that an object is the whole document.
const entire = -1

// object returns the object, or none if it is described in two ways. Whoever asks while others have it gets the
// same one.
func (d described) object() Object {
	if d.in == nil {
		return Object{}
	}
	doc := d.in.Document()
	if d.item == entire {
		return Object{doc.Root, doc}
	}
	return Object{doc.Root.Get("items").Items()[d.item], doc}
}

func (o objects) add(at place, name string, object Object, item int) {
	if o[at] == nil {
		o[at] = map[string]described{}
	}
	described := described{object.Document.Pack(), item}
	if before, ok := o[at][name]; ok && !same(at.kind, before.object(), object) {
		described.in = nil
	}
	o[at][name] = described
}

// same reports whether two documents say the same of an object; of ConfigMaps only what they hold counts.
func same(kind Kind, a, b Object) bool {
	if a.Root != nil && kind == configMapKind {
		return readConfigMap(a).same(readConfigMap(b))
	}
	return a.Root != nil && document.Equal(a.Root, b.Root)
}
