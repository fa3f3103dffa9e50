package surroundings

import (
	"cmp"
	"context"
)

// MeshOverrides provides the user's overrides of the mesh config.
type MeshOverrides interface {
	// Delivers returns the configured inbound delivery. ok is false if there is no override.
	Delivers() (delivery Delivery, ok bool)
}

// WithSettings returns a view of state with the overrides from the settings file applied.
func WithSettings(state Surroundings, mesh MeshOverrides) Surroundings {
	if delivery, ok := mesh.Delivers(); ok {
		return overrideView{state, delivery}
	}
	return state
}

type overrideView struct {
	Surroundings
	delivery Delivery
}

func (s overrideView) Mesh(ctx context.Context) Mesh { return s.apply(s.Surroundings.Mesh(ctx)) }

func (s overrideView) MeshOf(ctx context.Context, revision string) Mesh {
	return s.apply(s.Surroundings.MeshOf(ctx, revision))
}

func (s overrideView) apply(mesh Mesh) Mesh {
	mesh.Delivery = s.delivery
	return mesh
}

// WithTrustDomain supplies a trust domain for a mesh whose config is not visible. It never
// overrides the mesh config.
func WithTrustDomain(state Surroundings, fallback string) Surroundings {
	if fallback == "" {
		return state
	}
	return trustDomain{state, fallback}
}

type trustDomain struct {
	Surroundings
	fallback string
}

func (d trustDomain) Mesh(ctx context.Context) Mesh { return d.fill(d.Surroundings.Mesh(ctx)) }

func (d trustDomain) MeshOf(ctx context.Context, revision string) Mesh {
	return d.fill(d.Surroundings.MeshOf(ctx, revision))
}

func (d trustDomain) fill(mesh Mesh) Mesh {
	mesh.TrustDomain = cmp.Or(mesh.TrustDomain, d.fallback)
	return mesh
}
