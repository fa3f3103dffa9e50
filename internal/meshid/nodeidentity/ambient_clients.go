package nodeidentity

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/meshid/ambientpath"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// checkAmbientClients reports what keeps the identity of ambient clients from the given ports. Each
// cause is reported once, at the deciding field of w if it has one, and otherwise at near.
func (c *Checker) checkAmbientClients(ctx context.Context, w *workload.Workload, groups []ambientpath.Brokers, ports []int, near *document.Node, report *Report) {
	var seen []string
	add := func(key string, at *document.Node, certain bool, problem objects.IdentityProblem) {
		if slices.Contains(seen, key) {
			return
		}
		if problem.Impact = objects.ImpactPossible; certain {
			problem.Impact = objects.ImpactOutage
		}
		if at == w.Pod || !at.IsBelow(w.Root) {
			at = near
		}
		seen = append(seen, key)
		report.add(w, script.At(at), problem)
	}
	for _, path := range c.paths(ctx, groups, ports) {
		for i := range path.Waypoints {
			if waypoint := &path.Waypoints[i]; isReportable(waypoint) {
				certain := waypoint.Answer == mesh.Yes && ambientpath.AmbientNamespace(ctx, c.Around) != "" // sidecars do not use waypoints
				add(waypoint.Namespace+"/"+waypoint.Name, waypoint.Label, certain, waypointProblem(waypoint))
			}
		}
		reject := func(cause string, obstacle *ambientpath.Obstacle) {
			if problem, matters := c.rejection(ctx, obstacle); matters {
				problem.Cause = cause
				add(obstacle.Because, obstacle.At, obstacle.Certain, problem)
			}
		}
		reject("filter", path.Filter)
		if path.Tunnel != nil && path.Tunnel.Certain {
			reject("tunnel", path.Tunnel)
		}
	}
}

func (c *Checker) paths(ctx context.Context, groups []ambientpath.Brokers, ports []int) (all []*ambientpath.Path) {
	for _, brokers := range groups {
		for _, port := range ports {
			all = append(all, brokers.Path(ctx, c.Around, port, c.Complete))
		}
	}
	return all
}

// isReportable leaves out a namespace's waypoint for pod addresses unless its Gateway is visible,
// because waypoints only handle Services by default.
func isReportable(waypoint *ambientpath.Waypoint) bool {
	return waypoint.Name != "" && (waypoint.Service != "" || waypoint.Label != nil || waypoint.Gateway.Root != nil)
}

func waypointProblem(waypoint *ambientpath.Waypoint) objects.IdentityProblem {
	problem := objects.IdentityProblem{
		Kind: objects.IdentityWaypoint, Detail: waypoint.Describe() + ", so the brokers see its service account instead of the client's",
		Remedy: "Label the brokers' Services with " + mesh.UseWaypointLabel + ": none.",
		Cause:  strings.TrimSpace(waypoint.Namespace + "/" + waypoint.Name + " " + waypoint.Service),
	}
	if waypoint.Service == "" || waypoint.Gateway.Root.At("metadata", "labels", mesh.WaypointForLabel).Text() == "all" {
		problem.Remedy = "Label the brokers' Services and pod template with " + mesh.UseWaypointLabel + ": none."
	}
	return problem
}

// rejection describes an obstacle, which only matters in a mesh with an ambient namespace.
func (c *Checker) rejection(ctx context.Context, obstacle *ambientpath.Obstacle) (problem objects.IdentityProblem, matters bool) {
	if obstacle == nil {
		return problem, false
	}
	namespace, verb := ambientpath.AmbientNamespace(ctx, c.Around), "may be"
	if obstacle.Certain {
		verb = "are"
	}
	return objects.IdentityProblem{
		Kind: objects.IdentityAmbientRejected, Detail: fmt.Sprintf("ambient clients, such as those in namespace %s, %s rejected: %s", namespace, verb, obstacle.Because),
		Remedy: sentence(obstacle.Fix),
	}, namespace != ""
}

// clientPorts returns the node's mesh identity ports other than those of the KRaft quorum.
func (n *node) clientPorts() []int {
	if !n.isBroker() {
		return nil
	}
	controllers := n.process.ControllerListeners()
	return slices.DeleteFunc(slices.Clone(n.ports), func(port int) bool { return slices.Contains(controllers, n.config().ListenerOn(port).Name) })
}
