package mutators

import (
	"context"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
)

// InMesh runs a mutator unless the pod is known to be outside the mesh. If membership is unknown
// the mutator runs, because its changes are harmless without a sidecar.
type InMesh struct{ Mutator }

// Mutate runs the wrapped mutator, or records a skip if the pod is outside the mesh.
func (m InMesh) Mutate(ctx context.Context, review *Review) {
	membership := review.Workload.InMesh(ctx, review.Surroundings)
	if membership.Answer == mesh.No {
		outside := OutsideMesh(membership)
		review.skipAt(outside.Reason, outside.Near, outside.Message)
		return
	}
	m.Mutator.Mutate(ctx, review)
}

// OutsideMesh returns the skip that explains why a pod has no sidecar.
func OutsideMesh(membership mesh.Membership) Skip {
	return Skip{Reason: verdict.NotInMesh, Message: "no sidecar: " + membership.Reason, Near: script.At(membership.Node)}
}
