package pods

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// policies looks up the mesh's TLS settings for a pod's ports on demand.
type policies struct {
	// peers returns the PeerAuthentication mode of a pod port.
	peers func(port int) (mesh.PeerTLS, surroundings.Knowledge)
	// clients returns the TLS mode that a pod in the namespace uses for a Service port.
	clients func(service mesh.Host, port int) (mesh.ClientTLS, surroundings.Knowledge)
	// plain returns the policy, if any, that makes clients send plaintext to the namespace's
	// Services unless a DestinationRule overrides it.
	plain func() (mesh.PeerTLS, surroundings.Knowledge)
}

func policiesOf(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) policies {
	namespace, labels := w.Object.Namespace, w.Pod.At("metadata", "labels")
	type answer struct {
		mesh.PeerTLS
		surroundings.Knowledge
	}
	peers, peerMode := map[int]answer{}, mesh.PeerMode
	if w.InMesh(ctx, state).Mode() == mesh.AmbientMode {
		peerMode = mesh.ZtunnelPeerMode
	}
	return policies{
		peers: func(port int) (mesh.PeerTLS, surroundings.Knowledge) {
			known, ok := peers[port]
			if !ok {
				known.PeerTLS, known.Knowledge = peerMode(ctx, state, mesh.Inbound{Namespace: namespace, Labels: labels, Port: port})
				peers[port] = known
			}
			return known.PeerTLS, known.Knowledge
		},
		clients: func(service mesh.Host, port int) (mesh.ClientTLS, surroundings.Knowledge) {
			return mesh.TLSOf(ctx, state, mesh.Outbound{
				Namespace: namespace, Labels: labels, Service: service, Port: port,
			})
		},
		plain: func() (mesh.PeerTLS, surroundings.Knowledge) {
			return mesh.PlainClients(ctx, state, namespace)
		},
	}
}

// peerModes maps PeerAuthentication modes to fact values.
var peerModes = map[string]string{"STRICT": "strict", "PERMISSIVE": "permissive", "DISABLE": "disable"}

// peerMode returns the PeerAuthentication mode of a pod port, or "unknown".
func (p *pod) peerMode(port int) string {
	found, known := p.peers(port)
	if mode, ok := peerModes[found.Mode]; ok && known != surroundings.Unknown {
		return mode
	}
	return "unknown"
}

// peerPlace returns where a policy sets that mode. ok is false if no policy does.
func (p *pod) peerPlace(port int) (at facts.Place, ok bool) {
	found, known := p.peers(port)
	if known != surroundings.Found {
		return facts.Place{}, false
	}
	in := facts.HomeOf(found.Policy, "")
	return facts.Place{Node: found.Node, In: &in}, true
}

// clientModes maps DestinationRule TLS modes to fact values.
var clientModes = map[string]string{"ISTIO_MUTUAL": "istio-mutual", "DISABLE": "disable", "SIMPLE": "other", "MUTUAL": "other"}

// ClientMode converts a DestinationRule TLS mode to a value of SelectingService.ClientTLS. It
// returns "" for an empty or unknown mode.
func ClientMode(mode string) string { return clientModes[mode] }

// clientTLSValues are the values of the client_tls facts, and clientTLSMeaning ends their
// descriptions.
var clientTLSValues = []string{"istio-mutual", "disable", "other", "none", "later", "unknown"}

const clientTLSMeaning = "; none if no rule sets one, later if the workload is being created in a cluster and a rule may follow, unknown if one may exist"

// clientMode returns the TLS mode that a pod in the namespace uses for a Service port.
func (p *pod) clientMode(s *service, port *document.Node) (string, mesh.ClientTLS) {
	number, _ := port.Get("port").Int()
	found, known := p.clients(mesh.Host{Service: s.Object, Namespace: s.Name.Namespace, Name: s.Name.Name}, int(number))
	switch mode, ok := clientModes[found.Mode]; {
	case known == surroundings.Absent && found.Rule.Root == nil && p.Creating:
		return "later", found
	case known == surroundings.Absent:
		return "none", found
	case ok && known == surroundings.Found:
		return mode, found
	default:
		return "unknown", found
	}
}
