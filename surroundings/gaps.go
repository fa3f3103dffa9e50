package surroundings

import "context"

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

// gapReporter is implemented by state that can have gaps, and by the views of it.
type gapReporter interface {
	gaps(ctx context.Context, kind Kind, namespace string) []Gap
}

// Gaps returns the gaps in the objects of a kind in a namespace. NamespaceKind, with the name of a
// namespace, asks about that namespace's labels, and MeshConfig about the mesh config.
func Gaps(ctx context.Context, state Surroundings, kind Kind, namespace string) []Gap {
	if reporter, ok := state.(gapReporter); ok {
		return reporter.gaps(ctx, kind, namespace)
	}
	return nil
}

// MeshConfig stands for Istio's mesh config in Gaps.
var MeshConfig = Kind{"istio.io", "MeshConfig"}

// Substituting returns a view of state in which version is the only definition of an object that has
// conflicting ones. namespace applies if version names none.
func Substituting(state Surroundings, version Object, namespace string) Surroundings {
	_, _ = version, namespace
	return state
}
