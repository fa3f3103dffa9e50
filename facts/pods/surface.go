package pods

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Surface describes how a workload's pods can be reached over the network.
type Surface struct {
	Membership mesh.Membership
	// Ports are the Kafka and ZooKeeper ports, sorted by number and without duplicates.
	Ports []Port
	// Services are the Services that select the pods.
	Services []SelectingService
	// Probed are the ports that the kubelet probes through the sidecar, without mTLS.
	Probed []int
	// Offered are additional ports that are exposed outside the cluster through the sidecar, such
	// as those of an exporter or of a server whose ports are unknown.
	Offered []ExternalPort
	// Peer is the PeerAuthentication mode for ports without a port-level setting. See Port.Peer.
	Peer string
}

// ExternalPort is a pod port and a description of how it is exposed outside the cluster.
type ExternalPort struct {
	Number  int
	Outside string
}

// Port is a port on which Kafka or ZooKeeper listens.
type Port struct {
	Process *workload.Process
	Number  int
	// Listener is the Kafka listener name. It is empty for ZooKeeper or if it is unknown.
	Listener string
	// Quorum is true for ports that quorum members use to connect to each other.
	Quorum bool
	// Nodes is true if only the cluster's own nodes use the port.
	Nodes bool
	// Followers is true for the port on which a ZooKeeper leader accepts followers.
	Followers bool
	// Members are the hosts of all ZooKeeper quorum members, or nil if they are unknown.
	Members []string
	// Certain is true if the config is known or the container declares the port. TLS is true if the
	// process terminates TLS, and is only reliable if TLSKnown is true.
	Certain, TLS, TLSKnown bool
	// Bypass is the annotation that excludes the port from the sidecar, or nil.
	Bypass *document.Node
	// Outside describes how the port is exposed outside the cluster, such as "hostPort 9092". It is
	// empty if no exposure is known.
	Outside string
	// Peer is the port's PeerAuthentication mode: strict, permissive, disable or unknown.
	Peer string
	// Advertised is the listener's advertised HOST:PORT, or empty if it is unknown. Missed is true
	// if the listener is bound to an address that the sidecar does not forward to.
	Advertised   string
	AdvertisedAt script.Place
	Missed       bool
	// SASL and Certificate are whether a Kafka listener requires them of clients; empty means unknown.
	// Mechanisms lists its SASL mechanisms in uppercase, separated by commas, if they are known.
	SASL, Certificate mesh.Answer
	Mechanisms        string
	// MeshIdentity is true if the listener requires the identity header. Loopback is true if it is
	// bound to a loopback address. ClientsOnly is true if nodes are known to use other listeners.
	MeshIdentity, Loopback, ClientsOnly bool
}

// SelectingService is a Service that selects the pods.
type SelectingService struct {
	surroundings.Object
	Name     verdict.Object
	Headless bool
	// ClientTLS is the weakest DestinationRule TLS mode among Ports, or among all of the Service's
	// ports if Ports is empty: istio-mutual, disable, other, none, later or unknown. Rule is a
	// DestinationRule that covers a port without enabling mesh mTLS, or the zero Object.
	ClientTLS string
	Rule      surroundings.Object
	// Refused is true if clients send plaintext that the pods reject.
	Refused bool
	// Closed is a pod port outside Ports that clients could not reach with mesh mTLS, or 0.
	Closed int
	// Ports are the Service ports that target Kafka or ZooKeeper.
	Ports []ServicePort
}

// ServicePort is a Service port that targets Kafka or ZooKeeper.
type ServicePort struct {
	Node           *document.Node
	Number, Target int
	// Word is the port's appProtocol or name, and Kind is how Istio handles it: tcp, tls, http,
	// database, other or sniffed.
	Word, Kind string
}

// Look returns the Surface of a workload's pods.
func Look(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) Surface {
	return newPod(ctx, w, state).surface()
}

// LookAt is like Look for a single-process workload whose ports the caller knows. It reads only
// Number, Listener and TLS from each port.
func LookAt(ctx context.Context, w *workload.Workload, state surroundings.Surroundings, ports []Port) Surface {
	p := newPod(ctx, w, state)
	serves := servesKafka
	if p.processes[0].Role == catalogue.ZooKeeper {
		serves = servesZooKeeper
	}
	for i := range ports {
		port := &ports[i]
		p.ends = append(p.ends, endpoint{process: p.processes[0], port: port.Number, serves: serves, listener: port.Listener, tls: port.TLS, certain: true})
	}
	return p.surface()
}

func (p *pod) surface() Surface {
	s := Surface{Membership: p.membership}
	p.endpointAt(0)
	for i := range p.ends {
		if end := &p.ends[i]; end.port != 0 && end.serves != servesHTTP && end.process.Role.Serves() {
			s.Ports = append(s.Ports, p.surfacePort(end))
		}
	}
	slices.SortStableFunc(s.Ports, func(a, b Port) int { return cmp.Compare(a.Number, b.Number) })
	s.Ports = slices.CompactFunc(s.Ports, func(a, b Port) bool { return a.Number == b.Number })
	for _, one := range p.addServices(nil) {
		if service, ok := one.(*service); ok {
			s.Services = append(s.Services, service.summary())
		}
	}
	for _, one := range p.plainRequests() {
		s.Probed = append(s.Probed, one.port)
	}
	slices.Sort(s.Probed)
	s.Probed = slices.Compact(s.Probed)
	s.Offered, s.Peer = p.externalPorts(), p.peerMode(0)
	return s
}

func (p *pod) surfacePort(end *endpoint) Port {
	port := Port{
		Process: end.process.Process, Number: end.port, Listener: end.listener, Quorum: end.quorum, Followers: end.followers,
		Nodes:   end.quorum || end.process.isNodeOnly(end.listener),
		Certain: end.certain || declared(end.process.Container, end.port) != nil, TLS: end.tls, TLSKnown: end.certain, Peer: p.peerMode(end.port),
	}
	if port.Quorum && port.Process.Role == catalogue.ZooKeeper {
		for _, server := range end.process.servers() {
			port.Members = append(port.Members, server.host)
		}
	}
	port.Advertised, port.AdvertisedAt = end.process.advertisedAs(end.listener)
	if end.listener != "" {
		end.process.describeListener(&port, end.process.brokerConfig().Listener(end.listener))
	}
	port.Bypass, _ = p.intercepted(end.port)
	port.Outside, _ = p.exposure(end.port)
	return port
}

// describeListener sets what a Kafka listener requires of its clients.
func (p *process) describeListener(port *Port, listener *broker.Listener) {
	nodes := p.NodeListeners()
	port.ClientsOnly = nodes != nil && !slices.Contains(nodes, listener.Name)
	port.MeshIdentity = listener.MeshIdentity
	port.Loopback = workload.IsLoopback(listener.Host)
	port.Missed = p.unreachableBinding(listener.Listener) != ""
	port.SASL, port.Certificate = listener.Requires()
	port.Mechanisms = listener.Mechanisms
}

// isNodeOnly reports whether only cluster nodes use a listener, because mesh clients have another
// one. The external listener does not count as an alternative.
func (p *process) isNodeOnly(listener string) bool {
	nodes := p.NodeListeners()
	return slices.Contains(nodes, listener) &&
		slices.ContainsFunc(p.listeners(), func(other broker.Listener) bool {
			return !slices.Contains(nodes, other.Name) && !p.isExternalListener(other.Name)
		})
}

func (s *service) summary() SelectingService {
	result := SelectingService{Object: s.Object, Name: s.Name, Headless: surroundings.Headless(s.Object), ClientTLS: s.clientTLS().(string), Refused: s.refusedPort() != nil, Closed: s.closedPort()}
	for _, port := range s.ports() {
		if mode, tls := s.clientMode(s, port); mode != "istio-mutual" && tls.Rule.Root != nil {
			result.Rule = tls.Rule
		}
	}
	for _, port := range s.serverPorts() {
		one := &servicePort{s, port}
		number, _ := port.Get("port").Int()
		result.Ports = append(result.Ports, ServicePort{port, int(number), s.target(port), one.protocolWord().(string), one.protocolKind().(string)})
	}
	return result
}
