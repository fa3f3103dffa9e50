package links

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// hboneSupport returns how a pod that is not in ambient mode receives HBONE.
func (e *End) hboneSupport(ctx context.Context, state surroundings.Surroundings) mesh.HBONE {
	switch label := e.labels().Get(mesh.TunnelLabel); {
	case e.hbone != nil:
		return *e.hbone
	case e.Proxy.Answer != mesh.No:
		return mesh.HBONEOf(ctx, mesh.FindSidecar(e.Pod), e.Object.Namespace, state)
	case label.Text() == "http":
		return mesh.HBONE{Sent: mesh.Yes, Accepted: mesh.No, Reason: "the pod has the label " + mesh.TunnelLabel + "=http, but no sidecar", Node: label}
	default:
		return mesh.HBONE{Sent: mesh.No, Accepted: mesh.No, Reason: e.Proxy.Reason, Node: e.Proxy.Node}
	}
}

// sendsFromAmbient returns the transport that ztunnel uses for a pod. Only the pod decides it:
// ztunnel reads neither DestinationRules nor Sidecar resources (build_request in istio/ztunnel).
func (t *Tracer) sendsFromAmbient(ctx context.Context, from *End, to *Target, pod *End) OutboundDecision {
	if waypoint := t.waypointFor(ctx, to, pod); waypoint.Answer != mesh.No {
		return throughWaypoint(from, to, pod, waypoint)
	}
	switch pod.Proxy.Mode() {
	case mesh.AmbientMode:
		return OutboundDecision{Wire: HBONE, Because: "both sides are in ambient mode"}
	case mesh.UnknownMode:
		return OutboundDecision{Because: pod.unknownModeReason(), In: pod.In, Node: pod.Proxy.Node, mayTunnel: true}
	case mesh.SidecarMode, mesh.NoMesh:
	}
	support := pod.hboneSupport(ctx, t.state)
	decided := OutboundDecision{In: pod.In, Node: support.Node}
	switch {
	case support.Sent == mesh.Yes:
		decided.Wire, decided.Because = HBONE, fmt.Sprintf("%s is in ambient mode, and the sidecar of %s accepts HBONE", from.displayName(), pod.displayName())
		if support.Accepted != mesh.Yes {
			decided.Because = support.Reason
		}
	case support.Sent == mesh.Unknown:
		decided.mayTunnel = true
		decided.Because = fmt.Sprintf("cannot determine whether the sidecar of %s accepts HBONE: %s; add Istio's ConfigMap with --context-file", pod.displayName(), support.Reason)
	case pod.Proxy.Answer == mesh.No:
		decided.Wire, decided.Because = Plain, pod.displayName()+" is not in the mesh"
	default:
		decided.Wire, decided.Because = Plain, fmt.Sprintf("%s is in ambient mode, and the sidecar of %s does not accept HBONE: %s", from.displayName(), pod.displayName(), support.Reason)
		decided.fix = t.acceptHBONE(ctx, pod)
	}
	return decided
}

func (t *Tracer) acceptHBONE(ctx context.Context, pod *End) string {
	switch label := pod.labels().Get(mesh.TunnelLabel); {
	case label != nil && label.Text() != "http":
		return fmt.Sprintf("remove the label %s from %s", mesh.TunnelLabel, pod.displayName())
	case mesh.FindSidecar(pod.Pod).Container != nil && mesh.HasAmbientProfile(t.state.Mesh(ctx)):
		return "restart the pods of " + pod.displayName() + ", whose sidecars were injected before the mesh had " + mesh.HBONEVariable
	}
	return fmt.Sprintf("set %s: \"true\" in the proxyMetadata of the mesh or of %s, and restart its pods", mesh.HBONEVariable, pod.displayName())
}

// tunnelFromSidecar adjusts what a sidecar or gateway sends, for a pod that has no sidecar to
// terminate Istio mTLS but may take HBONE. Only a cluster with endpoints can tunnel
// (applyHBONETransportSocketMatches in pilot/pkg/networking/core).
func (t *Tracer) tunnelFromSidecar(ctx context.Context, from *End, to *Target, pod *End, rule mesh.ClientTLS, sent OutboundDecision) OutboundDecision {
	if accepts, _ := pod.acceptsMTLS(); accepts == mesh.Yes {
		return sent
	}
	tunnels := pod.Proxy.In(mesh.AmbientMode)
	if tunnels == mesh.No {
		// Without ambient mode in the mesh, istiod tunnels to no pod.
		tunnels = mesh.AnswerOf(pod.Proxy.Answer != mesh.Unknown && pod.hboneSupport(ctx, t.state).Sent == mesh.Yes)
	}
	switch {
	case tunnels == mesh.No:
		return sent
	case from.dialsPods(to.Service.Service) || to.direct:
		return untunneled(sent, pod, "a sidecar sends no HBONE to the pods of a headless Service", true)
	case passesThrough(rule.Settings):
		return untunneled(sent, pod, "DestinationRule "+nameOf(rule.Rule)+" has the load balancer PASSTHROUGH, which sends no HBONE", false)
	case !from.gateway && !mesh.SendsHBONE(ctx, mesh.FindSidecar(from.Pod), from.Object.Namespace, t.state):
		return untunneled(sent, pod, "the sidecar of "+from.displayName()+" has ISTIO_META_DISABLE_HBONE_SEND", false)
	case tunnels == mesh.Unknown:
		return OutboundDecision{Because: pod.unknownModeReason(), In: pod.In, Node: pod.Proxy.Node, mayTunnel: true}
	case sent.Wire == Unseen:
		sent.mayTunnel = true
		return sent
	case sent.Wire == Originated:
		sent.Wire, sent.innerTLS = HBONE, true
		return sent
	case pod.Proxy.Answer == mesh.Yes:
		return OutboundDecision{Wire: HBONE, Because: fmt.Sprintf("the sidecar of %s accepts HBONE, and its label %s is not istio", pod.displayName(), tlsLabel)}
	default:
		return OutboundDecision{Wire: HBONE, Because: pod.displayName() + " is in ambient mode"}
	}
}

// untunneled explains why a proxy does not send HBONE to a pod in ambient mode.
func untunneled(sent OutboundDecision, pod *End, why string, headless bool) OutboundDecision {
	if pod.Proxy.Mode() != mesh.AmbientMode {
		return sent
	}
	if sent.headless = headless; surroundings.KindOf(sent.In.Root) != surroundings.DestinationRule && sent.Wire != Unseen {
		sent.Because, sent.In, sent.Node = pod.displayName()+" is in ambient mode, and "+why, surroundings.Object{}, nil
	}
	return sent
}

// enrollFix returns the change that puts a client outside the mesh in ambient mode.
func (c *Connection) enrollFix(ctx context.Context) string {
	name := c.From.displayName()
	switch {
	case c.From.Pod.At("spec", "hostNetwork").IsTrue():
		return "remove hostNetwork from " + name + ", which keeps it out of the mesh, and put it in ambient mode"
	case c.From.labels().Get(mesh.DataplaneModeLabel).Text() == "none":
		return fmt.Sprintf("remove the label %s=none from %s", mesh.DataplaneModeLabel, name)
	case c.awaitsEnrollment(ctx):
		return "find out from the logs of istio-cni why it has not enrolled " + name + ", and then restart the pod"
	default:
		return "move " + name + " to ambient mode"
	}
}

// awaitsEnrollment reports whether the client runs outside the mesh although its labels select ambient mode.
func (c *Connection) awaitsEnrollment(ctx context.Context) bool {
	pod := c.From.Pod
	if c.From.Proxy.Mode() != mesh.NoMesh || !mesh.IsRunning(pod) || pod.At("spec", "hostNetwork").IsTrue() {
		return false
	}
	own := c.From.labels().Get(mesh.DataplaneModeLabel).Text()
	return own == "ambient" || own != "none" && mesh.IsAmbientNamespace(c.world.namespaceLabels(ctx, c.From.Object.Namespace).Known)
}

// headlessFix is the fix for a client with a sidecar that connects to the address of an ambient pod.
func headlessFix(from, pod *End) string {
	return fmt.Sprintf("move %s to ambient mode first, keep the sidecars of %s, or advertise a Service with a cluster IP for each of its pods", from.displayName(), pod.displayName())
}

// takesInAmbient reports whether ztunnel accepts a connection that is not HBONE.
func takesInAmbient(ctx context.Context, state surroundings.Surroundings, wire Wire, pod *End, port int, tls mesh.Answer) InboundDecision {
	peer, known := mesh.ZtunnelPeerMode(ctx, state, mesh.Inbound{Namespace: pod.Object.Namespace, Labels: pod.labels(), Port: port})
	if peer.Mode == "STRICT" {
		return InboundDecision{
			Answer: mesh.No, Code: verdict.LinkPlainToStrict, Because: "PeerAuthentication " + nameOf(peer.Policy) + ": STRICT", In: peer.Policy, Node: peer.Node, Proxied: true,
		}
	}
	taken := toApplication(wire, tls, InboundDecision{
		Code: verdict.LinkNoSidecar, Because: pod.displayName() + " is in ambient mode, and ztunnel does not terminate it", In: pod.In, Node: pod.Proxy.Node, Proxied: true,
	})
	if taken.Answer != mesh.No && known == surroundings.Unknown {
		return unknownPeerMode(peer)
	}
	return taken
}

// takesHBONE reports whether a pod terminates an HBONE tunnel. PeerAuthentications and excluded ports
// do not apply to one.
func takesHBONE(ctx context.Context, state surroundings.Surroundings, pod *End) InboundDecision {
	taken := InboundDecision{Answer: mesh.Yes, In: pod.In, Node: pod.Proxy.Node, Proxied: true}
	switch pod.Proxy.Mode() {
	case mesh.AmbientMode:
	case mesh.UnknownMode:
		taken.Answer, taken.Because = mesh.Unknown, pod.unknownModeReason()
	case mesh.SidecarMode, mesh.NoMesh:
		support := pod.hboneSupport(ctx, state)
		if taken.Answer, taken.Node = support.Accepted, support.Node; support.Accepted == mesh.No {
			taken.Code, taken.Because, taken.Proxied = verdict.LinkNoHBONE, fmt.Sprintf("nothing listens on port %d of %s", mesh.HBONEPort, pod.displayName()), false
		}
	}
	return taken
}

// ingressWaypointLabel, on a Service or namespace, makes gateways use its waypoint.
const ingressWaypointLabel = "istio.io/ingress-use-waypoint"

// waypointFor returns the waypoint through which ambient clients reach a target. A cluster IP uses
// that of its Service, and a pod's address that of the pod.
func (t *Tracer) waypointFor(ctx context.Context, to *Target, pod *End) mesh.Waypoint {
	if to.addressesPods() {
		return mesh.PodWaypoint(ctx, t.state, pod.Pod, pod.Object.Namespace)
	}
	return mesh.ServiceWaypoint(ctx, t.state, to.Service.Service, to.Service.Namespace)
}

func (to *Target) addressesPods() bool { return to.direct || surroundings.Headless(to.Service.Service) }

// waypointTarget names what the label of a waypoint belongs on.
func waypointTarget(to *Target, pod *End) string {
	if to.addressesPods() {
		return "the pods of " + pod.displayName()
	}
	return "Service " + to.Service.Name
}

// gatewayWaypoint is like waypointFor for an ingress gateway, which has to be told to use one.
func (t *Tracer) gatewayWaypoint(ctx context.Context, to *Target) mesh.Waypoint {
	namespace, _ := t.state.Namespace(ctx, to.Service.Namespace)
	if cmp.Or(to.Service.Service.Root.At("metadata", "labels", ingressWaypointLabel).Text(), namespace.Labels[ingressWaypointLabel]) != "true" {
		return mesh.Waypoint{Answer: mesh.No}
	}
	return mesh.ServiceWaypoint(ctx, t.state, to.Service.Service, to.Service.Namespace)
}

// throughWaypoint returns the unknown decision for a connection that may pass through a waypoint.
func throughWaypoint(from *End, to *Target, pod *End, waypoint mesh.Waypoint) OutboundDecision {
	decided := OutboundDecision{In: waypoint.Gateway, Node: waypoint.Gateway.Root, mayTunnel: true, waypoint: qualified(waypoint.Namespace, waypoint.Name), diverted: true}
	target, holder := waypointTarget(to, pod), to.Service.Service
	if to.addressesPods() {
		holder = pod.In
	}
	if waypoint.Label != nil {
		decided.In, decided.Node = holder, waypoint.Label
	}
	bypass := fmt.Sprintf("label %s with %s=none", target, mesh.UseWaypointLabel)
	switch {
	case waypoint.Name == "":
		decided.Because = fmt.Sprintf("the labels of %s, which may name a waypoint, are unknown; add that Namespace with --context-file", displayNamespace(pod.Object.Namespace))
	case waypoint.Gateway.Root == nil:
		decided.Because = fmt.Sprintf("%s may reach %s through the waypoint %s, whose Gateway is not visible; add it with --context-file, or %s", from.displayName(), target, decided.waypoint, bypass)
	default:
		decided.Because = fmt.Sprintf("%s reaches %s through the waypoint %s, which is not evaluated and replaces the client's identity; %s, or use --probe",
			from.displayName(), target, decided.waypoint, bypass)
	}
	return decided
}

// assumeZtunnel records that a label only enrolls pods if the mesh has the components for it. The
// mesh config of the ambient profile and a running pod both show that it does.
func (c *Connection) assumeZtunnel(ctx context.Context, ends ...*End) {
	for _, e := range ends {
		if e.Proxy.Mode() == mesh.AmbientMode && !mesh.IsRunning(e.Pod) && !mesh.HasAmbientProfile(c.world.state.Mesh(ctx)) {
			c.assume("istio-cni and ztunnel are installed for ambient mode")
		}
	}
}
