package surroundings

import (
	"context"
	"slices"
)

// Gap is a reason why the objects of a kind are not fully known, even in a view that counts as
// complete.
type Gap struct {
	// Message is a clause that says what is missing, followed after a semicolon by what would settle it.
	Message string
	// Name and Versions are set for an object with conflicting definitions, which lookups leave out.
	Name     string
	Versions []Object
	// Partial is true if objects may lack annotations, labels and creation timestamps, as in an export
	// of an earlier release. Otherwise whole objects are missing.
	Partial bool
}

// gapReporter is implemented by state that can have gaps, and by the views that change them.
type gapReporter interface {
	gaps(ctx context.Context, kind Kind, namespace string) []Gap
}

// Gaps returns the gaps in the objects of a kind in a namespace. NamespaceKind, with the name of a
// namespace, asks about that namespace's labels, and MeshConfig about the mesh config. The result
// must not be modified.
//
// A view outside this package passes gaps on if it has a method Unwrap() Surroundings.
func Gaps(ctx context.Context, state Surroundings, kind Kind, namespace string) []Gap {
	for ; state != nil; state = unwrap(state) {
		if reporter, ok := state.(gapReporter); ok {
			return reporter.gaps(ctx, kind, namespace)
		}
	}
	return nil
}

// MeshConfig stands for Istio's mesh config in Gaps.
var MeshConfig = Kind{"istio.io", "MeshConfig"}

// unwrap returns the state that a view shows, or nil if state is not a view.
func unwrap(state Surroundings) Surroundings {
	if view, ok := state.(interface{ Unwrap() Surroundings }); ok {
		return view.Unwrap()
	}
	return nil
}

func (r revisionView) Unwrap() Surroundings { return r.Surroundings }
func (s overrideView) Unwrap() Surroundings { return s.Surroundings }
func (d trustDomain) Unwrap() Surroundings  { return d.Surroundings }
func (m *overlay) Unwrap() Surroundings     { return m.Surroundings }
func (w completeView) Unwrap() Surroundings { return w.Surroundings }
func (v gapView) Unwrap() Surroundings      { return v.Surroundings }

// hides reports whether the gaps may hide the object with that name. An empty name means any object.
func hides(gaps []Gap, name string) bool {
	return slices.ContainsFunc(gaps, func(gap Gap) bool { return !gap.Partial && (gap.Name == "" || name == "" || gap.Name == name) })
}

// without returns the gaps that are not settled. It does not modify gaps.
func without(gaps []Gap, settled func(Gap) bool) []Gap {
	if !slices.ContainsFunc(gaps, settled) {
		return gaps
	}
	return slices.DeleteFunc(slices.Clone(gaps), settled)
}

// WithGaps returns a view of state with additional gaps, which apply to all namespaces.
func WithGaps(state Surroundings, gaps map[Kind]Gap) Surroundings {
	if len(gaps) == 0 {
		return state
	}
	return gapView{state, gaps}
}

type gapView struct {
	Surroundings
	added map[Kind]Gap
}

func (v gapView) gaps(ctx context.Context, kind Kind, namespace string) []Gap {
	all := Gaps(ctx, v.Surroundings, kind, namespace)
	if gap, ok := v.added[kind]; ok {
		return append(slices.Clip(all), gap)
	}
	return all
}
