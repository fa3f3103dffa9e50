package surroundings

import (
	"cmp"
	"context"
)

// MeshOverrides is what a person has decided about the mesh.
type MeshOverrides interface {
	// Delivers returns where proxies deliver; ok is false where nobody has decided it.
	Delivers() (delivery Delivery, ok bool)
}

// WithSettings answers as around does, except for what a person has settled in the
// settings file.
func WithSettings(around Surroundings, mesh MeshOverrides) Surroundings {
	if delivery, ok := mesh.Delivers(); ok {
		return settled{around, delivery}
	}
	return around
}

type settled struct {
	Surroundings
	delivery Delivery
}

func (s settled) Mesh(ctx context.Context) Mesh { return s.settle(s.Surroundings.Mesh(ctx)) }

func (s settled) MeshOf(ctx context.Context, revision string) Mesh {
	return s.settle(s.Surroundings.MeshOf(ctx, revision))
}

func (s settled) settle(mesh Mesh) Mesh {
	mesh.Delivery = s.delivery
	return mesh
}

// WithTrustDomain supplies a trust domain for a mesh whose config is not visible. It never
// overrides the mesh config.
func WithTrustDomain(around Surroundings, fallback string) Surroundings {
	if fallback == "" {
		return around
	}
	return trustDomain{around, fallback}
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
