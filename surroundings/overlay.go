package surroundings

import (
	"cmp"
	"context"
	"slices"
)

// With returns a view of state with additional objects, such as those that an operator will create.
func With(state Surroundings, objects ...Object) Surroundings {
	return &overlay{Surroundings: state, objects: objects}
}

// Replacing is like With, but the objects replace existing ones with the same kind and name.
func Replacing(state Surroundings, objects ...Object) Surroundings {
	return &overlay{Surroundings: state, objects: objects, replaces: true}
}

type overlay struct {
	Surroundings
	objects  []Object
	replaces bool
}

// own returns the added object of that kind and name, or the zero Object.
func (m *overlay) own(kind Kind, namespace, name string) Object {
	for _, object := range m.objects {
		if metadata := object.Root.Get("metadata"); KindOf(object.Root) == kind && metadata.Get("namespace").Text() == namespace && metadata.Get("name").Text() == name {
			return object
		}
	}
	return Object{}
}

func (m *overlay) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	found, known := m.Surroundings.Object(ctx, kind, namespace, name)
	if known == Found && !m.replaces {
		return found, known
	}
	if own := m.own(kind, namespace, name); own.Root != nil {
		return own, Found
	}
	return found, known
}

func (m *overlay) Objects(ctx context.Context, kind Kind, namespace string) ([]Object, bool) {
	all, complete := m.Surroundings.Objects(ctx, kind, namespace)
	if m.replaces {
		all = slices.DeleteFunc(slices.Clone(all), func(old Object) bool {
			return m.own(kind, namespace, old.Root.At("metadata", "name").Text()).Root != nil
		})
	}
	for _, object := range m.objects {
		if KindOf(object.Root) == kind && object.Root.At("metadata", "namespace").Text() == namespace {
			all = append(slices.Clip(all), object)
		}
	}
	slices.SortStableFunc(all, func(a, b Object) int {
		return cmp.Compare(a.Root.At("metadata", "name").Text(), b.Root.At("metadata", "name").Text())
	})
	return all, complete
}

func (m *overlay) NamespacesWith(kind Kind, name string) []string {
	all := slices.Clone(m.Surroundings.NamespacesWith(kind, name))
	for _, object := range m.objects {
		if metadata := object.Root.Get("metadata"); KindOf(object.Root) == kind && (name == "" || metadata.Get("name").Text() == name) {
			all = append(all, metadata.Get("namespace").Text())
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Whole returns a view of state whose object lists count as complete, for questions about the given
// objects alone. missing is the result for an object that is not among them.
func Whole(state Surroundings, missing Knowledge) Surroundings { return completeView{state, missing} }

type completeView struct {
	Surroundings
	missing Knowledge
}

func (w completeView) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	found, known := w.Surroundings.Object(ctx, kind, namespace, name)
	if known == Unknown {
		known = w.missing
	}
	return found, known
}

func (w completeView) Objects(ctx context.Context, kind Kind, namespace string) ([]Object, bool) {
	all, _ := w.Surroundings.Objects(ctx, kind, namespace)
	return all, true
}
