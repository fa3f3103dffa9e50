package mutators

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
)

var (
	sidecarOnly      = []mesh.Mode{mesh.SidecarMode}
	sidecarOrAmbient = []mesh.Mode{mesh.SidecarMode, mesh.AmbientMode}
	anyMode          = []mesh.Mode{mesh.SidecarMode, mesh.AmbientMode, mesh.NoMesh}
)

// Scope is the data plane modes in which a mutator applies.
type Scope struct {
	Mutator string
	Modes   []mesh.Mode
}

var scopes = []Scope{
	{HoldApplication{}.Name(), sidecarOnly},
	{QuorumListen{}.Name(), sidecarOnly}, // ztunnel always forwards to the pod IP
	{ShutdownOrder{}.Name(), sidecarOnly},
	{InitOrdering{}.Name(), sidecarOrAmbient},
	{Expose{}.Name(), sidecarOrAmbient},
	{PrincipalBuilder{}.Name(), sidecarOnly}, // see PinSidecar for ambient namespaces
	{Rack{}.Name(), anyMode},
	{ServiceLinks{}.Name(), anyMode},
}

// Scopes returns the scope of each mutator in All, in execution order.
func Scopes() []Scope { return slices.Clone(scopes) }

// MeshModes returns the modes in which the named mutator applies, or nil if there is no such mutator.
func MeshModes(name string) []mesh.Mode {
	if at := slices.IndexFunc(scopes, func(scope Scope) bool { return scope.Mutator == name }); at >= 0 {
		return scopes[at].Modes
	}
	return nil
}

// byMeshMode is a Chain that runs only the mutators that apply in the pod's mode, and records one
// skip for all others. If the pod may get a sidecar they all run, because their changes are harmless
// without one.
type byMeshMode []Mutator

func (byMeshMode) Name() string { return Chain{}.Name() }

func (c byMeshMode) Mutate(ctx context.Context, review *Review) {
	membership := review.Workload.InMesh(ctx, review.Surroundings)
	mode := mesh.SidecarMode
	if membership.Answer == mesh.No {
		skip := OutsideMesh(membership)
		if mode = mesh.NoMesh; skip.Reason == verdict.AmbientMode {
			mode, skip.Message = mesh.AmbientMode, "the changes for sidecars do not apply: the pod is in ambient mode"
		}
		review.Skips = append(review.Skips, skip)
	}
	for _, mutator := range c {
		if slices.Contains(MeshModes(mutator.Name()), mode) {
			mutator.Mutate(ctx, review)
		}
	}
}

// InMesh runs a mutator unless the pod is known to have no sidecar.
type InMesh struct{ Mutator }

// Mutate runs the wrapped mutator, or records a skip if the pod has no sidecar.
func (m InMesh) Mutate(ctx context.Context, review *Review) {
	membership := review.Workload.InMesh(ctx, review.Surroundings)
	if membership.Answer == mesh.No {
		review.Skips = append(review.Skips, OutsideMesh(membership))
		return
	}
	m.Mutator.Mutate(ctx, review)
}

// OutsideMesh returns the skip that explains why a pod has no sidecar.
func OutsideMesh(membership mesh.Membership) Skip {
	reason := verdict.NotInMesh
	if membership.Mode() == mesh.AmbientMode {
		reason = verdict.AmbientMode
	}
	return Skip{Reason: reason, Message: "no sidecar: " + membership.Reason, Near: script.At(membership.Node)}
}

// lacksSidecar reports whether the skip is the result of OutsideMesh.
func (s Skip) lacksSidecar() bool {
	return s.Reason == verdict.NotInMesh || s.Reason == verdict.AmbientMode
}
