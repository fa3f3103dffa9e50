package surroundings

import (
	"cmp"
	"context"
	"slices"
)

// With returns a view of state with additional objects, such as those that an operator will create.
func With(state Surroundings, objects ...Object) Surroundings {
	return newOverlay(state, objects, "", false)
}

// Replacing is like With, but the objects replace existing ones with the same kind and name.
func Replacing(state Surroundings, objects ...Object) Surroundings {
	return newOverlay(state, objects, "", true)
}

type overlay struct {
	Surroundings
	// added holds the objects of each scope, sorted by name.
	added map[scope][]Object
	// namespaces holds the namespaces that have objects of a kind.
	namespaces map[Kind][]string
	replaces   bool
}

// newOverlay indexes objects. namespace applies to those that name none.
func newOverlay(state Surroundings, objects []Object, namespace string, replaces bool) *overlay {
	m := &overlay{Surroundings: state, added: map[scope][]Object{}, namespaces: map[Kind][]string{}, replaces: replaces}
	for _, object := range objects {
		at := scope{KindOf(object.Root), cmp.Or(object.Root.At("metadata", "namespace").Text(), namespace)}
		if at.kind.ClusterScoped() {
			at.namespace = ""
		}
		m.added[at] = append(m.added[at], object)
	}
	for at, added := range m.added {
		slices.SortStableFunc(added, compareNames)
		m.namespaces[at.kind] = append(m.namespaces[at.kind], at.namespace)
	}
	return m
}

func nameOf(object Object) string { return object.Root.At("metadata", "name").Text() }

func compareNames(a, b Object) int { return cmp.Compare(nameOf(a), nameOf(b)) }

// Named returns the object with that name in a result of Objects, or the zero Object.
func Named(sorted []Object, name string) Object {
	if at, ok := slices.BinarySearchFunc(sorted, name, func(object Object, name string) int { return cmp.Compare(nameOf(object), name) }); ok {
		return sorted[at]
	}
	return Object{}
}

func (m *overlay) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	own := Named(m.added[scope{kind, namespace}], name)
	if own.Root != nil && m.replaces {
		return own, Found
	}
	found, known := m.Surroundings.Object(ctx, kind, namespace, name)
	if known != Found && own.Root != nil {
		return own, Found
	}
	return found, known
}

func (m *overlay) Objects(ctx context.Context, kind Kind, namespace string) ([]Object, bool) {
	all, complete := m.Surroundings.Objects(ctx, kind, namespace)
	added := m.added[scope{kind, namespace}]
	if len(added) == 0 {
		return all, complete
	}
	if m.replaces && !complete {
		// The replaced objects may have been the only gaps.
		complete = IsWhole(m.Surroundings) && !hides(m.gaps(ctx, kind, namespace), "")
	}
	if len(all) == 0 {
		return added, complete
	}
	all = slices.Clone(all)
	if m.replaces {
		all = slices.DeleteFunc(all, func(old Object) bool { return Named(added, nameOf(old)).Root != nil })
	}
	all = append(all, added...)
	slices.SortStableFunc(all, compareNames)
	return all, complete
}

func (m *overlay) NamespacesWith(kind Kind, name string) []string {
	all := m.Surroundings.NamespacesWith(kind, name)
	if len(m.namespaces[kind]) == 0 {
		return all
	}
	all = slices.Clone(all)
	for _, namespace := range m.namespaces[kind] {
		if name == "" || Named(m.added[scope{kind, namespace}], name).Root != nil {
			all = append(all, namespace)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (m *overlay) gaps(ctx context.Context, kind Kind, namespace string) []Gap {
	return without(Gaps(ctx, m.Surroundings, kind, namespace), func(gap Gap) bool {
		return m.replaces && gap.Name != "" && Named(m.added[scope{kind, namespace}], gap.Name).Root != nil
	})
}

// Whole returns a view of state whose object lists count as complete, for questions about the given
// objects alone. missing is the result for an object that is not among them. Neither applies to
// objects that a Gap may hide.
func Whole(state Surroundings, missing Knowledge) Surroundings { return completeView{state, missing} }

type completeView struct {
	Surroundings
	missing Knowledge
}

// IsWhole reports whether state is a result of Whole, or a view of one.
func IsWhole(state Surroundings) bool {
	for ; state != nil; state = unwrap(state) {
		if _, ok := state.(completeView); ok {
			return true
		}
	}
	return false
}

func (w completeView) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	found, known := w.Surroundings.Object(ctx, kind, namespace, name)
	if known == Unknown && !hides(Gaps(ctx, w.Surroundings, kind, namespace), name) {
		known = w.missing
	}
	return found, known
}

func (w completeView) Objects(ctx context.Context, kind Kind, namespace string) ([]Object, bool) {
	all, _ := w.Surroundings.Objects(ctx, kind, namespace)
	return all, !hides(Gaps(ctx, w.Surroundings, kind, namespace), "")
}
