package links

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Target is a port of a Service, and the pods behind it.
type Target struct {
	Service mesh.Host
	// Port is the one that is dialled, and Number that of the pods.
	Port, Number int
	Pods         []*End
	// offered is where the Service offers the port; nil where it does not, and the pods are dialled.
	offered *document.Node
}

// Wire is how bytes leave a client's pod.
type Wire string

// The ways in which they do.
const (
	// Plain: as the application sends them.
	Plain Wire = "plaintext"
	// Mutual: in the mesh's mTLS.
	Mutual Wire = "the mesh's mTLS"
	// Originated: in TLS that the client's proxy adds, but not that of the mesh.
	Originated Wire = "TLS"
	// Unseen: nobody can tell.
	Unseen Wire = ""
)

// OutboundDecision is how a client sends to a target, and what decides that.
type OutboundDecision struct {
	Wire Wire
	// Because is half a sentence, and Node in In is where it is written.
	Because string
	In      surroundings.Object
	Node    *document.Node
	// Passed says that the client's proxy does not see the connection, or takes it for one that
	// leaves the mesh.
	Passed bool
	// Blocked says that it lets no such connection out. Wire is then Unseen.
	Blocked bool
}

// originating are the modes of DestinationRules by what they make of a connection.
var originating = map[string]Wire{"ISTIO_MUTUAL": Mutual, "DISABLE": Plain, "SIMPLE": Originated, "MUTUAL": Originated}

// Sends says how a client sends to one of the pods of a target. A DestinationRule decides, or else
// Istio.
func Sends(ctx context.Context, around surroundings.Surroundings, from *End, to *Target, pod *End) OutboundDecision {
	switch from.Proxy.Answer {
	case mesh.No:
		return OutboundDecision{Wire: Plain, Because: from.called() + " has no sidecar", In: from.In, Node: from.Proxy.Node, Passed: true}
	case mesh.Unknown:
		return OutboundDecision{Because: from.unclear(), In: from.In, Node: from.Proxy.Node}
	case mesh.Yes:
	}
	if bypass := mesh.PeerBypass(from.Pod, to.Port); bypass != nil {
		return OutboundDecision{Wire: Plain, Because: fmt.Sprintf("%s keeps port %d from its proxy", from.called(), to.Port), In: from.In, Node: bypass, Passed: true}
	}
	if leaving, ok := leaves(ctx, around, from, to); ok && !from.gateway {
		return leaving
	}
	rule, known := mesh.TLSOf(ctx, around, mesh.Outbound{Namespace: from.Object.Namespace, Labels: from.labels(), Service: to.Service, Port: to.Port})
	switch {
	case known == surroundings.Found:
		return OutboundDecision{Wire: originating[rule.Mode], Because: ruleSays(rule), In: rule.Rule, Node: rule.Node}
	case known == surroundings.Unknown && rule.Rule.Root != nil:
		return OutboundDecision{Because: "several DestinationRules disagree, and the oldest counts", In: rule.Rule, Node: rule.Rule.Root}
	case known == surroundings.Unknown:
		return OutboundDecision{Because: "there may be a DestinationRule that is not seen"}
	}
	by, known := mesh.PlainClients(ctx, around, to.Service.Namespace)
	switch {
	case known == surroundings.Found && by.Policy.Root != nil:
		return OutboundDecision{Wire: Plain, Because: fmt.Sprintf("clients go by PeerAuthentication %s: DISABLE", nameOf(by.Policy)), In: by.Policy, Node: by.Node}
	case known == surroundings.Found:
		return OutboundDecision{Wire: Plain, Because: "the mesh has enableAutoMtls: false"}
	case known == surroundings.Unknown:
		return OutboundDecision{Because: "several PeerAuthentications disagree, and the oldest counts", In: by.Policy, Node: by.Policy.Root}
	}
	return automatic(ctx, around, rule, from, to, pod)
}

// InboundDecision says whether a pod takes what comes to a port of it.
type InboundDecision struct {
	Answer mesh.Answer
	// Code says in which way it does not, and Because is half a sentence.
	Code    verdict.Code
	Because string
	In      surroundings.Object
	Node    *document.Node
	// Proxied says that the pod's proxy sees the connection, and policies count.
	Proxied bool
}

// Takes says whether a pod takes what a client sends. tls says whether the application does TLS on
// that port itself.
func Takes(ctx context.Context, around surroundings.Surroundings, wire Wire, pod *End, port int, tls mesh.Answer) InboundDecision {
	if wire == Unseen {
		return InboundDecision{Answer: mesh.Unknown}
	}
	bypass := mesh.InboundBypass(pod.Pod, port)
	switch {
	case pod.Proxy.Answer == mesh.Unknown && bypass == nil:
		return InboundDecision{Answer: mesh.Unknown, Because: pod.unclear(), In: pod.In, Node: pod.Proxy.Node}
	case pod.Proxy.Answer == mesh.No:
		return toApplication(wire, tls, InboundDecision{Code: verdict.LinkNoSidecar, Because: pod.called() + " has no sidecar", In: pod.In, Node: pod.Proxy.Node})
	case bypass != nil:
		return toApplication(wire, tls, InboundDecision{Code: verdict.LinkBypassed, Because: fmt.Sprintf("%s keeps port %d from its proxy", pod.called(), port), In: pod.In, Node: bypass})
	}
	peer, known := mesh.PeerMode(ctx, around, mesh.Inbound{Namespace: pod.Object.Namespace, Labels: pod.labels(), Port: port})
	at := InboundDecision{In: peer.Policy, Node: peer.Node, Proxied: true}
	if known == surroundings.Unknown {
		if wire == Mutual {
			at.Answer = mesh.Yes // which only DISABLE refuses
			return at
		}
		at.Answer, at.Because = mesh.Unknown, "there may be a PeerAuthentication that is not seen"
		return at
	}
	at.Because = "the mesh's default takes both"
	if peer.Policy.Root != nil {
		at.Because = fmt.Sprintf("PeerAuthentication %s: %s", nameOf(peer.Policy), peer.Mode)
	}
	switch {
	case peer.Mode == "STRICT" && wire != Mutual:
		at.Answer, at.Code = mesh.No, verdict.LinkPlainToStrict
	case peer.Mode == "STRICT", peer.Mode == "PERMISSIVE" && wire != Originated, wire == Plain:
		at.Answer = mesh.Yes
	default: // the proxy hands TLS that is not its own to the application
		at.Code = verdict.LinkTLSDisabled
		return toApplication(wire, tls, at)
	}
	return at
}

// toApplication is what becomes of a connection that reaches an application as it is.
func toApplication(wire Wire, tls mesh.Answer, why InboundDecision) InboundDecision {
	switch {
	case wire == Plain:
		why.Answer, why.Code = mesh.Yes, ""
	case wire == Mutual, tls == mesh.No: // nobody but a proxy has the mesh's certificates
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

// ruleSays is what a DestinationRule says of a connection.
func ruleSays(rule mesh.ClientTLS) string {
	if rule.Node.Key == "credentialName" {
		return fmt.Sprintf("DestinationRule %s has a credentialName, with which sidecars send plaintext unless there is a workloadSelector", nameOf(rule.Rule))
	}
	return fmt.Sprintf("DestinationRule %s: %s", nameOf(rule.Rule), rule.Mode)
}
