package app

import "github.com/sluice-dev/sluice/internal/kube/objectref"

// Reviewed is an alias of [ReviewedInput].
//
// Deprecated: Use [ReviewedInput].
type Reviewed = ReviewedInput

// Seen is an alias of [SubjectFacts].
//
// Deprecated: Use [SubjectFacts].
type Seen = SubjectFacts

// Waived is an alias of [AppliedWaiver].
//
// Deprecated: Use [AppliedWaiver].
type Waived = AppliedWaiver

// Unrendered returns a clause about a kustomization that is not applied to the inputs, or "".
//
// Deprecated: Use [Review.Unread].
func (a *App) Unrendered(inputs []*Input) string {
	for _, in := range inputs {
		if in.overlay != "" {
			return relative(in.overlay) + " was not applied, and may change this connection"
		}
	}
	return ""
}

// Kind normalizes a kubectl-style kind (any case, plural or short name) to its lowercase singular.
func Kind(text string) string { return objectref.Kind(text) }
