package audit

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/surroundings"
)

// snapshot is a view of a cluster that reads each list and ConfigMap once. Tracing connections
// repeats lookups, most of them for Services that do not exist, and each would be a request.
type snapshot struct {
	surroundings.Surroundings
	namespaces                 map[string]namespaceMetadata
	lists, configMaps, holders sync.Map
	// overlaid is a kind that is not watched, and of which a view on top adds all objects.
	overlaid surroundings.Kind
}

func (c *Cluster) snapshot(overlaid surroundings.Kind) *snapshot {
	return &snapshot{Surroundings: c.current(), namespaces: c.namespaces, overlaid: overlaid}
}

func (s *snapshot) Unwrap() surroundings.Surroundings { return s.Surroundings }

// lookup is the key of a cached result.
type lookup struct {
	kind            surroundings.Kind
	namespace, name string
}

// cached returns the result for a key, and calls read for the first one.
func cached[T any](results *sync.Map, key lookup, read func() T) T {
	known, ok := results.Load(key)
	if !ok {
		known, _ = results.LoadOrStore(key, read())
	}
	return known.(T)
}

func (s *snapshot) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	type list struct {
		objects  []surroundings.Object
		complete bool
	}
	found := cached(&s.lists, lookup{kind: kind, namespace: namespace}, func() (l list) {
		l.objects, l.complete = s.Surroundings.Objects(ctx, kind, namespace)
		return l
	})
	return found.objects, found.complete || kind == s.overlaid
}

func (s *snapshot) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	all, complete := s.Objects(ctx, kind, namespace)
	switch found := surroundings.Named(all, name); {
	case found.Root != nil:
		return found, surroundings.Found
	case complete:
		return found, surroundings.Absent
	default:
		return found, surroundings.Unknown
	}
}

func (s *snapshot) ConfigMap(ctx context.Context, namespace, name string) (surroundings.ConfigMap, surroundings.Knowledge) {
	type result struct {
		content surroundings.ConfigMap
		known   surroundings.Knowledge
	}
	found := cached(&s.configMaps, lookup{namespace: namespace, name: name}, func() (r result) {
		r.content, r.known = s.Surroundings.ConfigMap(ctx, namespace, name)
		return r
	})
	return found.content, found.known
}

// NamespacesWith searches the watched kinds, so that a cluster gives the same answers as its export.
func (s *snapshot) NamespacesWith(kind surroundings.Kind, name string) []string {
	return slices.Clone(cached(&s.holders, lookup{kind: kind, name: name}, func() []string {
		return slices.DeleteFunc(slices.Sorted(maps.Keys(s.namespaces)), func(namespace string) bool {
			if kind == surroundings.NamespaceKind {
				return false
			}
			all, _ := s.Objects(context.Background(), kind, namespace) // the lists are in memory
			return len(all) == 0 || name != "" && surroundings.Named(all, name).Root == nil
		})
	}))
}
