package pods

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/meshid/ambientpath"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// TraceDescribed completes the listeners that Described returned for a resource with what the mesh
// puts between them and their clients.
func TraceDescribed(ctx context.Context, listeners []ClientListener, root *document.Node, state surroundings.Surroundings) {
	for i := range listeners {
		if listeners[i].trusted != "" {
			listeners[i].trace(ctx, state, ambientpath.OfResource(ctx, root, listeners[i].Brokers.Namespace, state)...)
		}
	}
}

// trace records the paths to a listener with mesh identity.
func (d *ClientListener) trace(ctx context.Context, state surroundings.Surroundings, groups ...ambientpath.Brokers) {
	if d.By != KnownByMesh && d.trusted == "" {
		return
	}
	for i := range groups {
		brokers := &groups[i]
		if membership := mesh.Of(ctx, mesh.FindSidecar(brokers.Pod), brokers.Namespace, state); membership.Answer == mesh.No {
			d.NoSidecar = membership.Reason
		}
		d.paths = append(d.paths, brokers.Path(ctx, state, d.Port, false))
	}
}

// RejectsAmbient reports whether a listener with mesh identity rejects ambient clients. Unless the
// answer is No, because explains it, and fix says how to remove the cause or the doubt.
func (d *ClientListener) RejectsAmbient() (answer mesh.Answer, because, fix string) {
	answer = mesh.No
	for _, path := range d.paths {
		for _, obstacle := range []*ambientpath.Obstacle{path.Tunnel, path.Filter} {
			switch {
			case obstacle == nil:
			case obstacle.Certain:
				return mesh.Yes, obstacle.Because, obstacle.Fix
			case answer == mesh.No:
				answer, because, fix = mesh.Unknown, obstacle.Because, obstacle.Fix
			}
		}
	}
	return answer, because, fix
}

// Waypoint explains why a waypoint replaces, or may replace, the identity of an ambient client that
// bootstraps from the given addresses. It returns "" if none does.
func (d *ClientListener) Waypoint(bootstrap []Address) (because string) {
	for _, path := range d.paths {
		for i := range path.Waypoints {
			switch w := &path.Waypoints[i]; {
			case w.Shared && !slices.ContainsFunc(bootstrap, func(at Address) bool { return at.Service == w.Service }):
			case w.Name != "":
				return w.Describe() + ", whose service account then replaces the client's"
			default:
				because = "a waypoint would replace its identity, and the labels of the brokers' namespace are unknown; add that Namespace with --context-file"
			}
		}
	}
	return because
}
