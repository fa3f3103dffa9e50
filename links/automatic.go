package links

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// tlsLabel is how Istio's injector says that a pod takes the mesh's mTLS; who has set it before to
// "disabled" takes none.
const tlsLabel = "security.istio.io/tlsMode"

// takesMTLS says whether clients are told that the pod takes the mesh's mTLS, and by what.
func (e *End) takesMTLS() (answer mesh.Answer, node *document.Node) {
	label := e.labels().Get(tlsLabel)
	switch {
	case label == nil:
		return e.Proxy.Answer, e.Proxy.Node
	case label.Text() == "istio":
		return mesh.Yes, label
	default:
		return mesh.No, label
	}
}

// automatic is how Istio lets clients send to a pod where nobody says it: with mTLS, if the pod takes
// it. rule is what counts for the connection, and leaves that open.
//
// Behind a headless Service a proxy cannot tell pods apart, and uses mTLS towards all of them or none
// (BestEffortInferServiceMTLSMode in pilot/pkg/model). Elsewhere it hears of each pod by itself
// (mtlsChecker in pilot/pkg/xds/endpoints).
func automatic(ctx context.Context, around surroundings.Surroundings, rule mesh.ClientTLS, from *End, to *Target, pod *End) OutboundDecision {
	headless := from.dialsPods(to.Service.Service)
	if headless || passesThrough(rule.Policy) {
		if decided := together(to.Pods); decided.Wire != Mutual {
			return decided
		}
	}
	if headless || passesThrough(rule.Settings) {
		return OutboundDecision{Wire: Mutual, Because: "all pods are dialled alike", In: rule.Rule, Node: rule.Settings.At("loadBalancer", "simple")}
	}
	if decided := together([]*End{pod}); decided.Wire != Mutual {
		return decided
	}
	// A rule that leaves it open for the port still speaks for the pods.
	if mode, node := mesh.TLSIn(rule.Policy); mode != "" {
		if originating[mode] != Mutual {
			return OutboundDecision{Wire: Plain, Because: fmt.Sprintf("DestinationRule %s: %s", nameOf(rule.Rule), mode), In: rule.Rule, Node: node}
		}
		return OutboundDecision{Wire: Mutual, Because: "both sides have a sidecar"}
	}
	peer, known := mesh.PeerMode(ctx, around, mesh.Inbound{Namespace: pod.Object.Namespace, Labels: pod.labels(), Port: to.Number})
	switch {
	case known == surroundings.Found && peer.Mode == "DISABLE":
		return OutboundDecision{Wire: Plain, Because: fmt.Sprintf("clients go by PeerAuthentication %s: DISABLE", nameOf(peer.Policy)), In: peer.Policy, Node: peer.Node}
	case known == surroundings.Unknown && peer.Policy.Root != nil:
		return OutboundDecision{Because: "several PeerAuthentications disagree, and the oldest counts", In: peer.Policy, Node: peer.Policy.Root}
	}
	return OutboundDecision{Wire: Mutual, Because: "both sides have a sidecar"}
}

// passesThrough reports whether settings of a DestinationRule make proxies dial the address that the
// client does.
func passesThrough(settings *document.Node) bool {
	return settings.At("loadBalancer", "simple").Text() == "PASSTHROUGH"
}

// together is how clients send to pods that count together.
func together(pods []*End) OutboundDecision {
	of := func(wanted mesh.Answer) (*End, *document.Node) {
		for _, pod := range pods {
			if answer, node := pod.takesMTLS(); answer == wanted {
				return pod, node
			}
		}
		return nil, nil
	}
	if without, node := of(mesh.No); without != nil {
		because := without.called() + " has no sidecar"
		if without.Proxy.Answer == mesh.Yes {
			because = fmt.Sprintf("%s has the label %s: %s", without.called(), tlsLabel, node.Text())
		}
		if len(pods) > 1 {
			because += ", and all pods of the Service are dialled alike"
		}
		return OutboundDecision{Wire: Plain, Because: because, In: without.In, Node: node}
	}
	if unknown, node := of(mesh.Unknown); unknown != nil {
		return OutboundDecision{Because: unknown.unclear(), In: unknown.In, Node: node}
	}
	if len(pods) == 0 {
		return OutboundDecision{Wire: Plain, Because: "there are no pods yet, and until there are clients send plaintext"}
	}
	return OutboundDecision{Wire: Mutual, Because: "both sides have a sidecar"}
}
