package mesh

import (
	"context"

	"github.com/sluice-dev/sluice/surroundings"
)

// PlainClients determines whether mesh clients send plaintext to a namespace's Services when no
// DestinationRule sets a TLS mode. It returns Found and the responsible policy if they do. The
// policy is empty if the mesh has auto mTLS disabled.
//
// Clients consult the namespace-wide and mesh-wide PeerAuthentications first, regardless of
// workload-specific ones (BestEffortInferServiceMTLSMode in pilot/pkg/model). The result is Unknown
// if those conflict.
func PlainClients(ctx context.Context, state surroundings.Surroundings, namespace string) (by PeerTLS, known surroundings.Knowledge) {
	if state.Mesh(ctx).PlainClients {
		return PeerTLS{}, surroundings.Found
	}
	found, known := PeerMode(ctx, state, Inbound{Namespace: namespace})
	switch {
	case known == surroundings.Found && found.Mode == disable:
		return found, surroundings.Found
	case known == surroundings.Unknown && found.Policy.Root != nil:
		return found, surroundings.Unknown
	default:
		return PeerTLS{}, surroundings.Absent
	}
}
