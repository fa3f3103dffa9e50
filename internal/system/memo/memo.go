// Package memo keeps what was computed for each object together with the cluster state that it read, so that
// a change only discards the results that can depend on it.
package memo

import (
	"context"
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Scope is the objects of one kind in one namespace, or one of them if Name is set. For a Namespace, the
// namespace is its own name.
type Scope struct {
	Kind            surroundings.Kind
	Namespace, Name string
}

// Everything is a scope that overlaps all others.
var Everything = Scope{Namespace: anywhere}

const anywhere = "*"

func (s Scope) overlaps(other Scope) bool {
	return s == Everything || other == Everything || s.Kind == other.Kind &&
		(s.Namespace == other.Namespace || s.Namespace == anywhere || other.Namespace == anywhere) && (s.Name == other.Name || s.Name == "" || other.Name == "")
}

// Recorder is a view of cluster state that notes its lookups for the Table that is computing a result. The
// mesh config is not noted, because nearly every result depends on it.
type Recorder struct {
	surroundings.Surroundings
	// mutex guards read, because one result may fetch its ConfigMaps in parallel.
	mutex sync.Mutex
	read  *[]Scope
}

// Note makes the result that is being computed depend on a scope.
func (r *Recorder) Note(scope Scope) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.read != nil && !slices.Contains(*r.read, scope) {
		*r.read = append(*r.read, scope)
	}
}

func (r *Recorder) redirect(to *[]Scope) (previous *[]Scope) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	previous, r.read = r.read, to
	return previous
}

// Unwrap passes on the gaps of the state.
func (r *Recorder) Unwrap() surroundings.Surroundings { return r.Surroundings }

// Namespace implements surroundings.Surroundings, as do the methods below.
func (r *Recorder) Namespace(ctx context.Context, name string) (surroundings.Namespace, surroundings.Knowledge) {
	r.Note(Scope{Kind: surroundings.NamespaceKind, Namespace: name})
	return r.Surroundings.Namespace(ctx, name)
}

// ConfigMap depends on that ConfigMap.
func (r *Recorder) ConfigMap(ctx context.Context, namespace, name string) (surroundings.ConfigMap, surroundings.Knowledge) {
	r.Note(Scope{surroundings.ConfigMapKind, namespace, name})
	return r.Surroundings.ConfigMap(ctx, namespace, name)
}

// Object depends on that object.
func (r *Recorder) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	r.Note(Scope{kind, namespace, name})
	return r.Surroundings.Object(ctx, kind, namespace, name)
}

// Objects depends on all objects of the kind in the namespace.
func (r *Recorder) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	r.Note(Scope{Kind: kind, Namespace: namespace})
	return r.Surroundings.Objects(ctx, kind, namespace)
}

// NamespacesWith depends on the objects with that name in all namespaces.
func (r *Recorder) NamespacesWith(kind surroundings.Kind, name string) []string {
	r.Note(Scope{kind, anywhere, name})
	return r.Surroundings.NamespacesWith(kind, name)
}

// PodsWith depends on all pods of the namespace.
func (r *Recorder) PodsWith(ctx context.Context, namespace string, labels []string) ([]surroundings.Object, bool) {
	r.Note(Scope{Kind: surroundings.Kind{Name: "Pod"}, Namespace: namespace})
	return surroundings.PodsWith(ctx, r.Surroundings, namespace, labels)
}

// Table holds one result for each object. It is not safe for concurrent use. A nil Table holds nothing.
type Table[T any] struct {
	recorder *Recorder
	// results is nil until the first use, when it takes those of origin that do not depend on changed.
	results map[*document.Node]result[T]
	origin  *Table[T]
	changed []Scope
}

type result[T any] struct {
	value T
	read  []Scope
}

// Derive returns a table for results that are computed from the state of a recorder. It starts with those of t
// that do not depend on a changed scope.
func (t *Table[T]) Derive(recorder *Recorder, changed []Scope) *Table[T] {
	return &Table[T]{recorder: recorder, origin: t, changed: changed}
}

func (t *Table[T]) all() map[*document.Node]result[T] {
	if t.results != nil {
		return t.results
	}
	t.results = map[*document.Node]result[T]{}
	if t.origin != nil && !slices.Contains(t.changed, Everything) {
		t.results = maps.Clone(t.origin.all())
		maps.DeleteFunc(t.results, func(_ *document.Node, known result[T]) bool {
			return slices.ContainsFunc(known.read, func(read Scope) bool { return slices.ContainsFunc(t.changed, read.overlaps) })
		})
	}
	t.origin = nil
	return t.results
}

// Get returns the result for an object, and computes it if there is none.
func (t *Table[T]) Get(object *document.Node, compute func() T) T {
	if t == nil {
		return compute()
	}
	known, ok := t.all()[object]
	if !ok {
		previous := t.recorder.redirect(&known.read)
		defer t.recorder.redirect(previous)
		known.value = compute()
		t.results[object] = known
	}
	return known.value
}

// Watch notes what a function looks up apart from the results of the table, for Intact.
func (t *Table[T]) Watch(compute func()) {
	if t != nil {
		delete(t.all(), nil)
	}
	t.Get(nil, func() (none T) {
		compute()
		return none
	})
}

// Intact reports whether the change has spared all results of the origin, and what Watch has noted.
func (t *Table[T]) Intact() bool {
	origin := t.origin
	return origin != nil && len(t.all()) == len(origin.all())
}

// Forget drops the results for objects that are gone.
func (t *Table[T]) Forget(objects iter.Seq[*document.Node]) {
	for object := range objects {
		delete(t.all(), object)
	}
}
