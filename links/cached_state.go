package links

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/surroundings"
)

// cachedState remembers lookups. Files unpack an object for each one, and a cluster may fetch it.
type cachedState struct {
	surroundings.Surroundings
	objects    map[objectKey]lookup
	lists      map[objectKey]listing
	namespaces map[string]namespaceLookup
	gaps       map[objectKey][]surroundings.Gap
	namespaced map[surroundings.Kind][]surroundings.Object
	mesh       *surroundings.Mesh
}

type objectKey struct {
	kind            surroundings.Kind
	namespace, name string
}

type lookup struct {
	object surroundings.Object
	known  surroundings.Knowledge
}

type listing struct {
	objects  []surroundings.Object
	complete bool
}

type namespaceLookup struct {
	namespace surroundings.Namespace
	known     surroundings.Knowledge
}

func newCachedState(state surroundings.Surroundings) *cachedState {
	return &cachedState{
		Surroundings: state, objects: map[objectKey]lookup{}, lists: map[objectKey]listing{}, namespaced: map[surroundings.Kind][]surroundings.Object{},
		namespaces: map[string]namespaceLookup{}, gaps: map[objectKey][]surroundings.Gap{},
	}
}

// cached returns the value of a key, and computes it the first time.
func cached[K comparable, V any](cache map[K]V, key K, compute func() V) V {
	value, ok := cache[key]
	if !ok {
		value = compute()
		cache[key] = value
	}
	return value
}

func (s *cachedState) Unwrap() surroundings.Surroundings { return s.Surroundings }

func (s *cachedState) Mesh(ctx context.Context) surroundings.Mesh {
	if s.mesh == nil {
		s.mesh = new(s.Surroundings.Mesh(ctx))
	}
	return *s.mesh
}

func (s *cachedState) Namespace(ctx context.Context, name string) (surroundings.Namespace, surroundings.Knowledge) {
	found := cached(s.namespaces, name, func() (l namespaceLookup) {
		l.namespace, l.known = s.Surroundings.Namespace(ctx, name)
		return l
	})
	return found.namespace, found.known
}

func (s *cachedState) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	found := cached(s.objects, objectKey{kind, namespace, name}, func() (l lookup) {
		l.object, l.known = s.Surroundings.Object(ctx, kind, namespace, name)
		return l
	})
	return found.object, found.known
}

func (s *cachedState) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	found := cached(s.lists, objectKey{kind: kind, namespace: namespace}, func() (l listing) {
		l.objects, l.complete = s.Surroundings.Objects(ctx, kind, namespace)
		return l
	})
	return found.objects, found.complete
}

func (s *cachedState) gapsIn(ctx context.Context, kind surroundings.Kind, namespace string) []surroundings.Gap {
	return cached(s.gaps, objectKey{kind: kind, namespace: namespace}, func() []surroundings.Gap {
		return surroundings.Gaps(ctx, s.Surroundings, kind, namespace)
	})
}

// isComplete reports whether the objects of a kind that are not visible count as absent. Objects with
// conflicting definitions are left to Connection.gap, which knows whether they matter.
func (s *cachedState) isComplete(ctx context.Context, kind surroundings.Kind, namespace string) bool {
	_, complete := s.Objects(ctx, kind, namespace)
	return complete || surroundings.IsWhole(s.Surroundings) &&
		!slices.ContainsFunc(s.gapsIn(ctx, kind, namespace), func(gap surroundings.Gap) bool { return !gap.Partial && len(gap.Versions) == 0 })
}

// namespacedObjects returns the objects of a kind that name a namespace other than the mesh's root.
func (s *cachedState) namespacedObjects(ctx context.Context, kind surroundings.Kind) []surroundings.Object {
	return cached(s.namespaced, kind, func() (all []surroundings.Object) {
		for _, namespace := range s.NamespacesWith(kind, "") {
			if namespace != "" && namespace != s.Mesh(ctx).RootNamespace {
				objects, _ := s.Objects(ctx, kind, namespace)
				all = append(all, objects...)
			}
		}
		return all
	})
}
