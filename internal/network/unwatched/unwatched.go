// Package unwatched adds the kinds that only commands read, such as AuthorizationPolicies, to the state
// of a running cluster.
package unwatched

import (
	"context"
	"errors"

	"github.com/sluice-dev/sluice/surroundings"
)

// Lister lists the objects of a kind in all namespaces. Its error wraps that of the API server.
type Lister func(context.Context, surroundings.Kind) ([]surroundings.Object, error)

// Lists holds the objects of some kinds, and a gap for each kind that could not be listed.
type Lists struct {
	Objects map[surroundings.Kind][]surroundings.Object
	Gaps    map[surroundings.Kind]surroundings.Gap
}

// Read lists the kinds.
func Read(ctx context.Context, list Lister, kinds ...surroundings.Kind) Lists {
	l := Lists{map[surroundings.Kind][]surroundings.Object{}, map[surroundings.Kind]surroundings.Gap{}}
	for _, kind := range kinds {
		var err error
		if l.Objects[kind], err = list(ctx, kind); err != nil {
			l.Gaps[kind] = surroundings.ListGap(kind, errors.Unwrap(err))
		}
	}
	return l
}

// Of returns the objects of some of the kinds, in that order.
func (l Lists) Of(kinds ...surroundings.Kind) (all []surroundings.Object) {
	for _, kind := range kinds {
		all = append(all, l.Objects[kind]...)
	}
	return all
}

// Over returns a view of state with the objects of some of the kinds, and with all gaps.
func (l Lists) Over(state surroundings.Surroundings, kinds ...surroundings.Kind) surroundings.Surroundings {
	return surroundings.WithGaps(surroundings.With(state, l.Of(kinds...)...), l.Gaps)
}

// WithPolicies returns a view of state with all the kinds that decide a connection.
func WithPolicies(ctx context.Context, state surroundings.Surroundings, list Lister) surroundings.Surroundings {
	return Read(ctx, list, surroundings.ConnectionKinds...).Over(state, surroundings.ConnectionKinds...)
}
