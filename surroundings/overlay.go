package surroundings

import (
	"cmp"
	"context"
	"slices"
)

// With answers as around does, and knows more objects: those that somebody will make, such as an
// operator.
func With(around Surroundings, objects ...Object) Surroundings {
	return &more{Surroundings: around, objects: objects}
}

// Replacing is With for objects that take the place of those with the same kind and name.
func Replacing(around Surroundings, objects ...Object) Surroundings {
	return &more{Surroundings: around, objects: objects, replaces: true}
}

type more struct {
	Surroundings
	objects  []Object
	replaces bool
}

// own returns the added object of that kind and name, or the zero Object.
func (m *more) own(kind Kind, namespace, name string) Object {
	for _, object := range m.objects {
		if metadata := object.Root.Get("metadata"); KindOf(object.Root) == kind && metadata.Get("namespace").Text() == namespace && metadata.Get("name").Text() == name {
			return object
		}
	}
	return Object{}
}

func (m *more) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	found, known := m.Surroundings.Object(ctx, kind, namespace, name)
	if known == Found && !m.replaces {
		return found, known
	}
	if own := m.own(kind, namespace, name); own.Root != nil {
		return own, Found
	}
	return found, known
}

func (m *more) Objects(ctx context.Context, kind Kind, namespace string) ([]Object, bool) {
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

func (m *more) NamespacesWith(kind Kind, name string) []string {
	all := slices.Clone(m.Surroundings.NamespacesWith(kind, name))
	for _, object := range m.objects {
		if metadata := object.Root.Get("metadata"); KindOf(object.Root) == kind && (name == "" || metadata.Get("name").Text() == name) {
			all = append(all, metadata.Get("namespace").Text())
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Whole answers as around does, and takes its lists of objects for complete: for somebody who asks
// about what is given alone. missing is what it says of an object that is not among them.
func Whole(around Surroundings, missing Knowledge) Surroundings { return whole{around, missing} }

type whole struct {
	Surroundings
	missing Knowledge
}

func (w whole) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	found, known := w.Surroundings.Object(ctx, kind, namespace, name)
	if known == Unknown {
		known = w.missing
	}
	return found, known
}

func (w whole) Objects(ctx context.Context, kind Kind, namespace string) ([]Object, bool) {
	all, _ := w.Surroundings.Objects(ctx, kind, namespace)
	return all, true
}
