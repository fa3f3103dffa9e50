package companions

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// requirement is what a generated policy requires of a client.
type requirement uint8

const (
	// anyMTLS is required by a STRICT PeerAuthentication.
	anyMTLS requirement = iota
	// ownIdentity is required by an AuthorizationPolicy: mTLS under the client's own service account.
	ownIdentity
)

// obstacle is the reason why a policy would, or might, block a client.
type obstacle struct {
	client *links.Client
	reason verdict.Code
	// because is a clause that has the client as its subject.
	because string
	// modeUnknown is true if it depends on whether the client is in the mesh.
	modeUnknown bool
}

// ambient reports whether ztunnel handles the pods.
func (s *generator) ambient() bool { return s.surface.Membership.Mode() == mesh.AmbientMode }

// ignoreSidecarSettings removes from the surface what has no effect on ambient pods: ztunnel captures
// every port, accepts HBONE even with DISABLE, and lets the kubelet's probes pass.
func (s *generator) ignoreSidecarSettings() {
	s.surface.Probed = nil
	for i := range s.surface.Ports {
		s.surface.Ports[i].Bypass = nil
	}
}

// firstObstacle returns an obstacle for one of a port's clients, or nil. It prefers a client whose
// mode is known.
func (s *generator) firstObstacle(ctx context.Context, clients []*links.Client, port *pods.Port, needs requirement) (first *obstacle) {
	for _, client := range clients {
		found := s.obstacleFor(ctx, client, port, needs)
		if found != nil && !found.modeUnknown {
			return found
		}
		first = cmp.Or(first, found)
	}
	return first
}

// obstacleFor returns nil if a client meets the requirement in every mode that it may be in.
func (s *generator) obstacleFor(ctx context.Context, client *links.Client, port *pods.Port, needs requirement) *obstacle {
	for _, mode := range client.Proxy.Modes() {
		reason, because := s.obstacleIn(ctx, mode, client, port, needs)
		switch {
		case because == "":
		case client.Proxy.Mode() == mesh.UnknownMode:
			because = "may be outside the mesh or unable to use mTLS: " + client.Proxy.Reason + "; add its pods and their Namespace with --context-file"
			return &obstacle{client, verdict.CompanionMeshUnknown, because, true}
		default:
			return &obstacle{client, reason, because, false}
		}
	}
	return nil
}

func (s *generator) obstacleIn(ctx context.Context, mode mesh.Mode, client *links.Client, port *pods.Port, needs requirement) (reason verdict.Code, because string) {
	switch {
	case mode == mesh.NoMesh && client.IP.IsValid():
		return verdict.CompanionClientOutside, "runs outside the mesh, so it has neither mTLS nor a mesh identity; restart it in the mesh first"
	case mode == mesh.NoMesh:
		return verdict.CompanionClientOutside, "is not in the mesh, so it has neither mTLS nor a mesh identity"
	case mode == mesh.SidecarMode && s.ambient():
		return verdict.CompanionNoTunnel, s.sidecarWithoutTunnel(ctx, client, port)
	case mode == mesh.SidecarMode:
		return "", ""
	case !s.ambient():
		switch hbone := mesh.HBONEOf(ctx, s.workload.Sidecar, s.namespace(), s.inputs); hbone.Accepted {
		case mesh.Yes:
			if because := s.runningWithoutTunnel(ctx); because != "" {
				return verdict.CompanionRestart, because
			}
		case mesh.No:
			return verdict.CompanionNoTunnel, "is in ambient mode and cannot use mTLS, because the servers' sidecar does not accept HBONE: " + hbone.Reason
		case mesh.Unknown:
			return verdict.CompanionMeshUnknown, "is in ambient mode and can use mTLS only if the servers' sidecar accepts HBONE, but " + hbone.Reason +
				"; add Istio's ConfigMap with --context-file"
		}
	}
	if needs == ownIdentity {
		return s.waypointObstacle(ctx, port)
	}
	return "", ""
}

// sidecarWithoutTunnel returns why a client's sidecar may send plaintext to the ambient pods, or "".
// A sidecar tunnels only to a Service's cluster IP.
func (s *generator) sidecarWithoutTunnel(ctx context.Context, client *links.Client, port *pods.Port) string {
	if client.Pod != nil && !mesh.SendsHBONE(ctx, mesh.FindSidecar(client.Pod), client.Object.Namespace, s.inputs) {
		return "has a sidecar with HBONE turned off, which sends plaintext to ambient pods"
	}
	for i := range s.surface.Services {
		if svc := &s.surface.Services[i]; svc.Headless && namesPort(client, svc, port.Number) {
			return "has a sidecar, which sends plaintext to ambient pods behind headless Service " + svc.Name.Name
		}
	}
	if port.Quorum || port.Process.Role == catalogue.Broker && !s.advertisedServices(ctx, port).all {
		return "has a sidecar, which sends plaintext to ambient pods unless each of them advertises a Service with a cluster IP"
	}
	return ""
}

// waypointObstacle returns why ambient clients may reach a port under a waypoint's identity, or "".
// Any Service counts, because a Kafka client also connects to addresses that are not in its config.
func (s *generator) waypointObstacle(ctx context.Context, port *pods.Port) (reason verdict.Code, because string) {
	all := []mesh.Waypoint{mesh.PodWaypoint(ctx, s.inputs, s.workload.Pod, s.namespace())}
	for i := range s.surface.Services {
		svc := &s.surface.Services[i]
		if !svc.Headless && slices.ContainsFunc(svc.Ports, func(one pods.ServicePort) bool { return one.Target == port.Number }) {
			all = append(all, mesh.ServiceWaypoint(ctx, s.inputs, svc.Object, s.namespace()))
		}
	}
	for _, service := range s.advertisedServices(ctx, port).services {
		all = append(all, mesh.ServiceWaypoint(ctx, s.inputs, service, s.namespace()))
	}
	for _, pod := range s.running {
		if pod.Mode == mesh.AmbientMode && s.selects(pod) {
			all = append(all, mesh.PodWaypoint(ctx, s.inputs, pod.proxy.Pod, s.namespace()))
		}
	}
	for _, waypoint := range all {
		switch {
		case waypoint.Answer == mesh.No:
		case waypoint.Name == "":
			return verdict.CompanionMeshUnknown, fmt.Sprintf("is in ambient mode and may pass through a waypoint; add Namespace %s with --context-file", s.namespace())
		default:
			verb := "passes"
			if waypoint.Answer == mesh.Unknown {
				verb = "may pass"
			}
			return verdict.CompanionWaypoint, fmt.Sprintf("is in ambient mode and %s through waypoint %s/%s, which replaces its identity", verb, waypoint.Namespace, waypoint.Name)
		}
	}
	return "", ""
}
