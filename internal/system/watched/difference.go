package watched

import (
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/internal/kube/watch"
	"github.com/sluice-dev/sluice/internal/system/memo"
	"github.com/sluice-dev/sluice/surroundings"
)

// Difference is where two snapshots differ.
type Difference struct {
	// All has every object that differs, and Deciding those that can decide a connection.
	All, Deciding []memo.Scope
	// Matters is true if an audit may have another result.
	Matters bool
	// Everything is true if nothing can be reused.
	Everything bool
}

// Since compares the snapshot with an earlier one, which may be nil.
func (s *Snapshot) Since(ctx context.Context, earlier *Snapshot) (d Difference) {
	everything := Difference{Matters: true, Everything: true}
	if earlier == nil || s.pipeline != earlier.pipeline || s.mesh != earlier.mesh {
		return everything
	}
	d.Matters = (s.Stale() == nil) != (earlier.Stale() == nil)
	for kind, state := range s.kinds {
		if s.missing(kind) != earlier.missing(kind) {
			return everything
		}
		for _, namespace := range state.changedSince(earlier.kinds[kind]) {
			for object := range differing(s.listed(kind, namespace), earlier.listed(kind, namespace)) {
				d.add(ctx, kind, object, s, earlier)
			}
		}
	}
	for u := range differing(s.kept, earlier.kept) {
		d.Matters = true
		if scope := (memo.Scope{Kind: u.kind, Namespace: u.owner.Namespace}); !slices.Contains(d.Deciding, scope) {
			d.Deciding = append(d.Deciding, scope)
		}
	}
	return d
}

func (d *Difference) add(ctx context.Context, kind surroundings.Kind, object *watch.Object, snapshots ...*Snapshot) {
	scope := memo.Scope{Kind: kind, Namespace: object.Namespace, Name: object.Name}
	if d.All = append(d.All, scope); kind == surroundings.NamespaceKind {
		d.All = append(d.All, memo.Scope{Kind: kind, Namespace: object.Name})
	}
	switch {
	case kind == surroundings.ConfigMapKind && !snapshots[0].configuresIstio(object): // a unit changes with its own
	case IsWorkload(kind), kind == surroundings.ServiceAccount:
		d.Matters = true
	case slices.ContainsFunc(snapshots, func(s *Snapshot) bool { return s.Concerns(ctx, object.Parse()) }):
		d.Matters, d.Deciding = true, append(d.Deciding, scope)
	}
}

// configuresIstio is false for the ConfigMaps that istiod renews every few seconds, to elect a leader.
func (s *Snapshot) configuresIstio(configMap *watch.Object) bool {
	return configMap.Namespace == s.istiod() && surroundings.MeshConfigMap(configMap.Name) && configMap.Parse().Get("data") != nil
}

// differing yields the items that only one of two lists has.
func differing[T comparable](a, b []T) iter.Seq[T] {
	if slices.Equal(a, b) {
		a, b = nil, nil
	}
	sides := make(map[T]bool, len(a))
	for _, one := range slices.Concat(a, b) {
		if sides[one] {
			delete(sides, one)
		} else {
			sides[one] = true
		}
	}
	return maps.Keys(sides)
}
