package surroundings

import (
	"cmp"
	"context"
	"slices"
)

// With answers as around does, and knows more objects: those that somebody will make, such as an
// operator.
func With(around Surroundings, objects ...Object) Surroundings {
	return &more{around, objects}
}

type more struct {
	Surroundings
	objects []Object
}

func (m *more) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	found, known := m.Surroundings.Object(ctx, kind, namespace, name)
	if known == Found {
		return found, known
	}
	for _, object := range m.objects {
		if metadata := object.Root.Get("metadata"); KindOf(object.Root) == kind && metadata.Get("namespace").Text() == namespace && metadata.Get("name").Text() == name {
			return object, Found
		}
	}
	return found, known
}

func (m *more) Objects(ctx context.Context, kind Kind, namespace string) ([]Object, bool) {
	all, complete := m.Surroundings.Objects(ctx, kind, namespace)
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
