package links

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Target is a Service port and the pods behind it.
type Target struct {
	Service mesh.Host
	// Port is the port that the client connects to, and Number is the port on the pods.
	Port, Number int
	Pods         []*End
	// direct is true if the client connects to a pod's IP address instead of a cluster IP. Service is
	// then the zero Host if no headless Service covers it.
	direct bool
	// servicePort is the Service's entry for the port, or nil if the client connects directly to an
	// undeclared pod port.
	servicePort *document.Node
}

// Wire is the transport security of a connection as it leaves the client's pod.
type Wire string

// The values of Wire.
const (
	// Plain means that the proxy adds no TLS.
	Plain Wire = "plaintext"
	// Mutual is Istio mTLS.
	Mutual Wire = "the mesh's mTLS"
	// HBONE is Istio's mTLS tunnel to port 15008 of the pod, which ambient mode uses.
	HBONE Wire = "HBONE"
	// Originated is TLS that the client's proxy originates, other than Istio mTLS.
	Originated Wire = "TLS"
	// Unseen means that the transport is unknown.
	Unseen Wire = ""
)

// Authenticates reports whether the transport carries the client's mesh identity.
func (w Wire) Authenticates() bool { return w == Mutual || w == HBONE }

// display returns the name of the transport for messages.
func (w Wire) display() string {
	if w == Mutual {
		return "Istio mTLS"
	}
	return string(w)
}

// OutboundDecision is the transport that a client uses for a target, and the reason.
type OutboundDecision struct {
	Wire Wire
	// Because is a clause that gives the reason. Node is the deciding field in the object In.
	Because string
	In      surroundings.Object
	Node    *document.Node
	// Passed is true if the connection bypasses the client's proxy, or the proxy treats it as
	// leaving the mesh.
	Passed bool
	// Blocked is true if the proxy blocks the connection. Wire is then Unseen.
	Blocked bool
	// fix makes the client's proxy handle the connection as part of the mesh, if it has a proxy that does not.
	fix string
	// mayTunnel is true if Wire is Unseen and may be HBONE. innerTLS is true if the client's proxy
	// originates TLS inside HBONE.
	mayTunnel, innerTLS bool
	// headless is true if a sidecar connects to the address of a pod in ambient mode.
	headless bool
	// diverted is true if the connection may pass through a waypoint, and waypoint is its name if known.
	diverted bool
	waypoint string
}

// innermost returns the transport that the application sees once a tunnel has been terminated.
func (d *OutboundDecision) innermost() Wire {
	if d.innerTLS {
		return Originated
	}
	return d.Wire
}

// originating maps DestinationRule TLS modes to transports.
var originating = map[string]Wire{"ISTIO_MUTUAL": Mutual, "DISABLE": Plain, "SIMPLE": Originated, "MUTUAL": Originated}

// Sends returns the transport that a client uses for one pod of a target. A DestinationRule takes
// precedence over auto mTLS.
func Sends(ctx context.Context, state surroundings.Surroundings, from *End, to *Target, pod *End) OutboundDecision {
	return NewTracer(state, Topology{}).sends(ctx, from, to, pod, from.Captured(state.Mesh(ctx), nil, to.Port, netip.Addr{}, false))
}

func (t *Tracer) sends(ctx context.Context, from *End, to *Target, pod *End, capture Capture) OutboundDecision {
	switch from.Proxy.Mode() {
	case mesh.NoMesh:
		return OutboundDecision{Wire: Plain, Because: from.displayName() + " has no sidecar", In: from.In, Node: from.Proxy.Node, Passed: true}
	case mesh.UnknownMode:
		mayTunnel := from.Proxy.In(mesh.AmbientMode) != mesh.No || pod.Proxy.In(mesh.AmbientMode) != mesh.No
		return OutboundDecision{Because: from.unknownModeReason(), In: from.In, Node: from.Proxy.Node, mayTunnel: mayTunnel}
	case mesh.AmbientMode:
		return t.sendsFromAmbient(ctx, from, to, pod)
	case mesh.SidecarMode:
	}
	switch capture.Answer {
	case mesh.Yes:
	case mesh.No:
		return OutboundDecision{Wire: Plain, Because: capture.Because, In: from.In, Node: capture.Node, Passed: true, fix: capture.Fix}
	case mesh.Unknown:
		return OutboundDecision{Because: capture.Because, In: from.In, Node: capture.Node, mayTunnel: pod.Proxy.In(mesh.AmbientMode) != mesh.No}
	}
	if leaving, ok := t.passthroughEgress(ctx, from, to); ok {
		return leaving
	}
	if from.gateway {
		if waypoint := t.gatewayWaypoint(ctx, to); waypoint.Answer != mesh.No {
			return throughWaypoint(from, to, pod, waypoint)
		}
	}
	rule, known := t.tlsOf(ctx, from, to.Service, to.Port)
	return t.tunnelFromSidecar(ctx, from, to, pod, rule, sidecarTLS(ctx, t.state, from, to, pod, rule, known))
}

// sidecarTLS returns what a sidecar sends to a pod of a Service that it knows, apart from HBONE. rule
// and known are the result of tlsOf.
func sidecarTLS(ctx context.Context, state surroundings.Surroundings, from *End, to *Target, pod *End, rule mesh.ClientTLS, known surroundings.Knowledge) OutboundDecision {
	switch {
	case known == surroundings.Found:
		return OutboundDecision{Wire: originating[rule.Mode], Because: describeRule(rule), In: rule.Rule, Node: rule.Node}
	case known == surroundings.Unknown && rule.Rule.Root != nil:
		return OutboundDecision{Because: "several DestinationRules conflict, and the oldest takes precedence", In: rule.Rule, Node: rule.Rule.Root}
	case known == surroundings.Unknown:
		return OutboundDecision{Because: "not all DestinationRules are visible"}
	}
	by, known := mesh.PlainClients(ctx, state, to.Service.Namespace)
	switch {
	case known == surroundings.Found && by.Policy.Root != nil:
		return OutboundDecision{Wire: Plain, Because: fmt.Sprintf("auto mTLS follows PeerAuthentication %s: DISABLE", nameOf(by.Policy)), In: by.Policy, Node: by.Node}
	case known == surroundings.Found:
		return OutboundDecision{Wire: Plain, Because: "the mesh has enableAutoMtls: false"}
	case known == surroundings.Unknown:
		return OutboundDecision{Because: "several PeerAuthentications conflict, and the oldest takes precedence", In: by.Policy, Node: by.Policy.Root}
	}
	return autoMTLS(ctx, state, rule, from, to, pod)
}

// InboundDecision is whether a pod accepts a connection on a port.
type InboundDecision struct {
	Answer mesh.Answer
	// Code classifies a rejection, and Because is a clause that gives the reason.
	Code    verdict.Code
	Because string
	In      surroundings.Object
	Node    *document.Node
	// Proxied is true if the connection passes through the pod's proxy, so that policies apply.
	Proxied bool
}

// Takes reports whether a pod accepts the transport that a client sends. tls is whether the
// application itself terminates TLS on that port.
func Takes(ctx context.Context, state surroundings.Surroundings, wire Wire, pod *End, port int, tls mesh.Answer) InboundDecision {
	bypass := mesh.InboundBypass(pod.Pod, port)
	switch mode := pod.Proxy.Mode(); {
	case wire == Unseen:
		return InboundDecision{Answer: mesh.Unknown}
	case wire == HBONE:
		return takesHBONE(ctx, state, pod)
	case mode == mesh.AmbientMode:
		return takesInAmbient(ctx, state, wire, pod, port, tls)
	case mode == mesh.UnknownMode && (bypass == nil || pod.Proxy.In(mesh.AmbientMode) != mesh.No):
		return InboundDecision{Answer: mesh.Unknown, Because: pod.unknownModeReason(), In: pod.In, Node: pod.Proxy.Node}
	case pod.Proxy.Answer == mesh.No:
		return toApplication(wire, tls, InboundDecision{Code: verdict.LinkNoSidecar, Because: pod.displayName() + " has no sidecar", In: pod.In, Node: pod.Proxy.Node})
	case bypass != nil:
		return toApplication(wire, tls, InboundDecision{Code: verdict.LinkBypassed, Because: fmt.Sprintf("%s excludes port %d from its proxy", pod.displayName(), port), In: pod.In, Node: bypass})
	}
	peer, known := mesh.PeerMode(ctx, state, mesh.Inbound{Namespace: pod.Object.Namespace, Labels: pod.labels(), Port: port})
	at := InboundDecision{In: peer.Policy, Node: peer.Node, Proxied: true}
	if known == surroundings.Unknown {
		if peer.Policy.Root == nil && wire == Mutual {
			at.Answer = mesh.Yes // only DISABLE would reject it
			return at
		}
		return unknownPeerMode(peer)
	}
	at.Because = "the mesh default accepts both plaintext and mTLS"
	if peer.Policy.Root != nil {
		at.Because = fmt.Sprintf("PeerAuthentication %s: %s", nameOf(peer.Policy), peer.Mode)
	}
	switch {
	case peer.Mode == "STRICT" && wire != Mutual:
		at.Answer, at.Code = mesh.No, verdict.LinkPlainToStrict
	case peer.Mode == "STRICT", peer.Mode == "PERMISSIVE" && wire != Originated, wire == Plain:
		at.Answer = mesh.Yes
	default: // the proxy passes TLS that it does not terminate to the application
		at.Code = verdict.LinkTLSDisabled
		return toApplication(wire, tls, at)
	}
	return at
}

func unknownPeerMode(peer mesh.PeerTLS) InboundDecision {
	at := InboundDecision{Answer: mesh.Unknown, Because: "not all PeerAuthentications are visible", In: peer.Policy, Node: peer.Node, Proxied: true}
	if peer.Policy.Root != nil {
		at.Because = "several PeerAuthentications conflict, and the oldest takes precedence"
	}
	return at
}

// toApplication decides a connection that reaches the application without being terminated by a
// proxy.
func toApplication(wire Wire, tls mesh.Answer, why InboundDecision) InboundDecision {
	switch {
	case wire == Plain:
		why.Answer, why.Code = mesh.Yes, ""
	case wire == Mutual, tls == mesh.No: // only a proxy has mesh certificates
		why.Answer = mesh.No
	case tls == mesh.Yes:
		why.Answer, why.Code = mesh.Yes, ""
	default:
		why.Answer, why.Code = mesh.Unknown, ""
	}
	return why
}

func nameOf(object surroundings.Object) string {
	name := workload.Identify(object.Root)
	if name.Namespace == "" {
		return name.Name
	}
	return name.Namespace + "/" + name.Name
}

// describeRule describes the TLS setting that a DestinationRule applies.
func describeRule(rule mesh.ClientTLS) string {
	if rule.Node.Key == "credentialName" {
		return fmt.Sprintf("DestinationRule %s sets credentialName, so sidecars send plaintext unless it has a workloadSelector", nameOf(rule.Rule))
	}
	return fmt.Sprintf("DestinationRule %s: %s", nameOf(rule.Rule), rule.Mode)
}
