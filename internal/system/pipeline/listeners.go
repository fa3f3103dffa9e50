package pipeline

import (
	"context"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/surroundings"
)

// Doors returns the client listeners and the authorizer config of the brokers that an object runs
// or describes. Both are nil for other objects. Unless SkipMutators is set, the result reflects the
// pods after admission into a mesh.
func (p *Pipeline) Doors(ctx context.Context, request Request) ([]pods.ClientListener, *pods.Authorization, error) {
	if listeners, authorization := pods.Described(request.Root, request.Namespace); authorization != nil {
		authorization.UserOperator = operator.UserOperator(ctx, request.Root, authorization.Cluster.Namespace, p.surroundings)
		pods.TraceDescribed(ctx, listeners, request.Root, p.surroundings)
		return inTrustDomain(ctx, listeners, mesh.Sidecar{}, p.surroundings), authorization, nil
	}
	w, state, err := p.admitted(ctx, request)
	if err != nil || !runsBroker(w) {
		return nil, nil, err
	}
	listeners, authorization := pods.Doors(ctx, w, state)
	if requested := mutators.NewReview(w, nil, &p.settings, state, w.Object.Namespace).IdentityRequest(ctx); !request.SkipMutators && !p.unpatched && requested.Enforced && !requested.Plaintext {
		if err := p.settings.CheckTrustDomain(state.Mesh(ctx).TrustDomain); err != nil {
			return nil, nil, err
		}
		for i := range listeners {
			if listeners[i].By == pods.KnownByNothing && p.settings.Identity.Unconfigured() {
				listeners[i].By, listeners[i].NeedsSettings = pods.KnownUnseen, true
			}
		}
	}
	return inTrustDomain(ctx, listeners, w.Sidecar, state), authorization, nil
}

// inTrustDomain sets the listeners' trust domain to the mesh's, if that is known.
func inTrustDomain(ctx context.Context, listeners []pods.ClientListener, proxy mesh.Sidecar, state surroundings.Surroundings) []pods.ClientListener {
	if domain, known := mesh.TrustDomain(ctx, proxy, state); known {
		for i := range listeners {
			listeners[i].SetTrustDomain(domain)
		}
	}
	return listeners
}

// Grants returns the ACLs that an object defines, or nil if it defines none.
func (p *Pipeline) Grants(ctx context.Context, request Request) *objects.ACLSource {
	return objects.Grants(ctx, request.Root, request.Namespace, p.surroundings)
}
