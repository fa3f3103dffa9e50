package links

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// tlsLabel is set by Istio's injector on pods that accept Istio mTLS. A pod opts out by setting it
// to "disabled" beforehand.
const tlsLabel = "security.istio.io/tlsMode"

// acceptsMTLS reports whether Istio advertises the pod as accepting mTLS, and returns the deciding
// node.
func (e *End) acceptsMTLS() (answer mesh.Answer, node *document.Node) {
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

// autoMTLS models Istio's auto mTLS: clients use mTLS if the pod accepts it. rule is the applicable
// DestinationRule, which sets no TLS mode for this connection.
//
// For a headless Service, a proxy cannot distinguish pods and uses mTLS for all or none of them
// (BestEffortInferServiceMTLSMode in pilot/pkg/model). Otherwise it decides per endpoint
// (mtlsChecker in pilot/pkg/xds/endpoints).
func autoMTLS(ctx context.Context, state surroundings.Surroundings, rule mesh.ClientTLS, from *End, to *Target, pod *End) OutboundDecision {
	headless := from.dialsPods(to.Service.Service)
	if headless || passesThrough(rule.Policy) {
		if decided := sharedMode(to.Pods); decided.Wire != Mutual {
			return decided
		}
	}
	if headless || passesThrough(rule.Settings) {
		return OutboundDecision{Wire: Mutual, Because: "all pods share one TLS mode", In: rule.Rule, Node: rule.Settings.At("loadBalancer", "simple")}
	}
	if decided := sharedMode([]*End{pod}); decided.Wire != Mutual {
		return decided
	}
	// A rule with no mode for this port still sets the mode for the endpoints.
	if mode, node := mesh.TLSIn(rule.Policy); mode != "" {
		if originating[mode] != Mutual {
			return OutboundDecision{Wire: Plain, Because: fmt.Sprintf("DestinationRule %s: %s", nameOf(rule.Rule), mode), In: rule.Rule, Node: node}
		}
		return OutboundDecision{Wire: Mutual, Because: "both sides have a sidecar"}
	}
	peer, known := mesh.PeerMode(ctx, state, mesh.Inbound{Namespace: pod.Object.Namespace, Labels: pod.labels(), Port: to.Number})
	switch {
	case known == surroundings.Found && peer.Mode == "DISABLE":
		return OutboundDecision{Wire: Plain, Because: fmt.Sprintf("auto mTLS follows PeerAuthentication %s: DISABLE", nameOf(peer.Policy)), In: peer.Policy, Node: peer.Node}
	case known == surroundings.Unknown && peer.Policy.Root != nil:
		return OutboundDecision{Because: "several PeerAuthentications conflict, and the oldest takes precedence", In: peer.Policy, Node: peer.Policy.Root}
	}
	return OutboundDecision{Wire: Mutual, Because: "both sides have a sidecar"}
}

// passesThrough reports whether DestinationRule settings make the proxy connect to the client's
// original destination.
func passesThrough(settings *document.Node) bool {
	return settings.At("loadBalancer", "simple").Text() == "PASSTHROUGH"
}

// sharedMode returns the auto mTLS decision for pods that share one TLS mode.
func sharedMode(pods []*End) OutboundDecision {
	of := func(wanted mesh.Answer) (*End, *document.Node) {
		for _, pod := range pods {
			if answer, node := pod.acceptsMTLS(); answer == wanted {
				return pod, node
			}
		}
		return nil, nil
	}
	if without, node := of(mesh.No); without != nil {
		because := without.displayName() + " has no sidecar"
		if without.Proxy.Mode() == mesh.AmbientMode {
			because = without.displayName() + " is in ambient mode"
		} else if without.Proxy.Answer == mesh.Yes {
			because = fmt.Sprintf("%s has the label %s: %s", without.displayName(), tlsLabel, node.Text())
		}
		if len(pods) > 1 {
			because += ", and all pods of the Service share one TLS mode"
		}
		return OutboundDecision{Wire: Plain, Because: because, In: without.In, Node: node}
	}
	if unknown, node := of(mesh.Unknown); unknown != nil {
		return OutboundDecision{Because: unknown.unknownModeReason(), In: unknown.In, Node: node}
	}
	if len(pods) == 0 {
		return OutboundDecision{Wire: Plain, Because: "the Service has no pods yet, so clients send plaintext"}
	}
	return OutboundDecision{Wire: Mutual, Because: "both sides have a sidecar"}
}
