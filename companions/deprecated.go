package companions

import (
	"context"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Around is an alias of [Inputs].
//
// Deprecated: Use [Inputs].
type Around = Inputs

// Left is an alias of [Omission].
//
// Deprecated: Use [Omission].
type Left = Omission

// Client is an alias of [links.Client].
//
// Deprecated: Use [links.Client].
type Client = links.Client

// ReadClient returns the addresses that the pods of an object are configured to connect to.
// ok is false if the object has no pods.
//
// Deprecated: Use [links.NewEnd] and [links.NewClient].
func ReadClient(ctx context.Context, object surroundings.Object, namespace string, w *workload.Workload, state surroundings.Surroundings) (client Client, ok bool) {
	end := links.NewEnd(ctx, object, namespace, state)
	if end == nil {
		return Client{}, false
	}
	return *links.NewClient(ctx, end, w, state), true
}
