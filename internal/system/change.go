package system

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/memo"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Change is a difference to a system.
type Change struct {
	// Apply holds objects that are added. Each replaces all definitions of that kind, namespace and name.
	Apply []pipeline.Request
	// Delete names objects that are removed. Only the group of their APIVersion counts.
	Delete []verdict.Object
	// Restart holds running pods as their restart leaves them. A comparison then covers the states in which
	// only some have restarted.
	Restart []pipeline.Request
}

// objectKey identifies an object in all versions of its API.
type objectKey struct {
	kind            surroundings.Kind
	namespace, name string
}

func keyOf(name verdict.Object) objectKey {
	key := objectKey{surroundings.Kind{Name: name.Kind}, name.Namespace, name.Name}
	if group, _, versioned := strings.Cut(name.APIVersion, "/"); versioned {
		key.kind.Group = group
	}
	if key.kind.ClusterScoped() || key.kind == kafkaroles.ClusterRoleKind {
		key.namespace = ""
	}
	return key
}

// Derive returns the system after a change. It shares all that the change cannot affect, and leaves s as it is.
func (s *System) Derive(ctx context.Context, change Change) *System {
	objects := map[objectKey]*pipeline.Request{} // nil for a deleted one
	for _, name := range change.Delete {
		objects[keyOf(name)] = nil
	}
	applied := slices.Concat(change.Apply, change.Restart)
	for i := range applied {
		applied[i].SkipMutators = applied[i].SkipMutators || s.Extent == graph.Running && surroundings.KindOf(applied[i].Root) == podKind
		objects[keyOf(nameOf(&applied[i]))] = &applied[i]
	}
	source, placed := s.Source, map[*pipeline.Request]bool{}
	source.Context = slices.DeleteFunc(slices.Clone(s.Context), func(object pipeline.Request) bool {
		_, changed := objects[keyOf(nameOf(&object))]
		return changed
	})
	source.Objects = make([]pipeline.Request, 0, len(s.Objects)+len(applied))
	for i := range s.Objects {
		switch next, changed := objects[keyOf(nameOf(&s.Objects[i]))]; {
		case !changed:
			source.Objects = append(source.Objects, s.Objects[i])
		case next != nil && !placed[next]:
			source.Objects, placed[next] = append(source.Objects, *next), true
		}
	}
	for i := range applied {
		if next := &applied[i]; objects[keyOf(nameOf(next))] == next && !placed[next] {
			source.Objects = append(source.Objects, *next)
		}
	}
	state := newChangedState(ctx, s.Pipeline, objects, s.Extent == graph.Running)
	source.Pipeline = s.Pipeline.With(*s.Pipeline.Settings(), surroundings.WithSettings(state, s.Pipeline.Settings().Mesh))
	next := s.derive(source, state.scopes())
	next.origin, next.applied, next.deleted, next.restarts = s, applied, change.Delete, len(change.Restart) > 0
	return next
}

// Update returns the system of a later source of the same cluster, with the same pipeline settings and rules.
// Objects that have not changed must have the same trees. changed lists where the state differs, and deciding
// those scopes that can decide a connection.
func (s *System) Update(ctx context.Context, source Source, changed, deciding []memo.Scope) *System {
	gone := make(map[*document.Node]bool, len(s.Objects))
	for i := range s.Objects {
		gone[s.Objects[i].Root] = true
	}
	next := s.derive(source, changed)
	next.origin, next.changed = s, deciding
	for i := range source.Objects {
		next.regroups = next.regroups || !gone[source.Objects[i].Root]
		delete(gone, source.Objects[i].Root)
	}
	next.regroups = next.regroups || len(gone) > 0
	next.Prepare(ctx)
	next.pods.Forget(maps.Keys(gone))
	next.acls.Forget(maps.Keys(gone))
	next.reviews.Forget(maps.Keys(gone))
	return next
}

// Prepare computes all that a comparison with a derived system needs. Errors are left to that comparison.
func (s *System) Prepare(ctx context.Context) {
	if network, err := s.Network(ctx); err == nil {
		network.Prepare(ctx)
	}
	s.Inventory(ctx)
	_, _ = s.objectFindings(ctx)
}
