package pods

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Surface is what others reach of the pods of a workload, as the rules see it.
type Surface struct {
	Membership mesh.Membership
	// Ports are those on which Kafka or ZooKeeper listens, each once, by their numbers.
	Ports []Port
	// Services are those that select the pods.
	Services []SelectingService
	// Probed are the ports on which the kubelet, which has no certificate, asks the pods
	// through their proxies.
	Probed []int
	// Offered are ports beside Ports that clients outside of the cluster reach through the
	// proxies: of an exporter, or of a server whose ports cannot be seen.
	Offered []ExternalPort
	// Peer is what PeerAuthentications demand on a port of which they say nothing else, as in
	// Port.
	Peer string
}

// ExternalPort is a port of the pods, and by which means it is offered outside of the cluster.
type ExternalPort struct {
	Number  int
	Outside string
}

// Port is a port on which Kafka or ZooKeeper listens.
type Port struct {
	Process *workload.Process
	Number  int
	// Listener is the name of Kafka's listener; empty when it is none, or not to be seen.
	Listener string
	// Quorum says that the members of a quorum dial each other there.
	Quorum bool
	// Nodes says that nobody else dials a listener than the brokers and controllers of the
	// cluster.
	Nodes bool
	// Followers says that ZooKeeper's leader waits for its followers there.
	Followers bool
	// Members are the hosts of all members of ZooKeeper's quorum, as they dial each other; nil
	// when these cannot be seen.
	Members []string
	// Certain says that the configuration can be seen, or that the container declares the
	// port. TLS, that the process does TLS itself, is certain only with TLSKnown.
	Certain, TLS, TLSKnown bool
	// Bypass is the annotation by which what comes to the port does not pass the proxy; nil
	// where it does.
	Bypass *document.Node
	// Outside says by which means it is offered outside of the cluster: "hostPort 9092";
	// empty when it is not, as far as is known.
	Outside string
	// Peer is what PeerAuthentications demand there: strict, permissive, disable or unknown.
	Peer string
	// Advertised is the address of a listener that clients are told, HOST:PORT; empty where none is
	// to be seen. Missed says that it is bound to one to which the proxy does not deliver.
	Advertised   string
	AdvertisedAt script.Place
	Missed       bool
}

// SelectingService is a Service that leads to the pods.
type SelectingService struct {
	surroundings.Object
	Name     verdict.Object
	Headless bool
	// ClientTLS is the least that DestinationRules say of Ports, or of all its ports where these
	// are none: istio-mutual, disable, other, none or unknown. Rule is one that governs a port
	// without making clients use the mesh's mTLS; the zero Object when there is none.
	ClientTLS string
	Rule      surroundings.Object
	// Refused says that clients send plaintext, which the pods refuse.
	Refused bool
	// Closed is a port of the pods beside Ports that clients would not reach with the mesh's
	// mTLS; 0 when there is none.
	Closed int
	// Ports are those that lead to Kafka or ZooKeeper.
	Ports []ServicePort
}

// ServicePort is a port of a Service that leads to Kafka or ZooKeeper.
type ServicePort struct {
	Node           *document.Node
	Number, Target int
	// Word is what should say the protocol, and Kind what Istio makes of it: tcp, tls,
	// http, database, other or sniffed.
	Word, Kind string
}

// Look finds what others reach of the pods of a workload.
func Look(ctx context.Context, w *workload.Workload, around surroundings.Surroundings) Surface {
	return look(ctx, w, around).surface()
}

// LookAt is Look for a workload with one process whose ports the caller knows. Of each port it reads
// Number, Listener and TLS.
func LookAt(ctx context.Context, w *workload.Workload, around surroundings.Surroundings, ports []Port) Surface {
	p := look(ctx, w, around)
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
	p.at(0)
	for i := range p.ends {
		if end := &p.ends[i]; end.port != 0 && end.serves != servesHTTP && end.process.Role.Serves() {
			s.Ports = append(s.Ports, p.surfacePort(end))
		}
	}
	slices.SortStableFunc(s.Ports, func(a, b Port) int { return cmp.Compare(a.Number, b.Number) })
	s.Ports = slices.CompactFunc(s.Ports, func(a, b Port) bool { return a.Number == b.Number })
	for _, one := range p.addServices(nil) {
		if service, ok := one.(*service); ok {
			s.Services = append(s.Services, service.reach())
		}
	}
	for _, one := range p.plainRequests() {
		s.Probed = append(s.Probed, one.port)
	}
	slices.Sort(s.Probed)
	s.Probed = slices.Compact(s.Probed)
	s.Offered, s.Peer = p.offers(), p.peerMode(0)
	return s
}

func (p *pod) surfacePort(end *endpoint) Port {
	port := Port{
		Process: end.process.Process, Number: end.port, Listener: end.listener, Quorum: end.quorum, Followers: end.followers,
		Nodes:   end.quorum || end.process.forNodes(end.listener),
		Certain: end.certain || declared(end.process.Container, end.port) != nil, TLS: end.tls, TLSKnown: end.certain, Peer: p.peerMode(end.port),
	}
	if port.Quorum && port.Process.Role == catalogue.ZooKeeper {
		for _, server := range end.process.servers() {
			port.Members = append(port.Members, server.host)
		}
	}
	port.Advertised, port.AdvertisedAt = end.process.advertisedAs(end.listener)
	port.Missed = slices.ContainsFunc(end.process.listeners(), func(listener workload.Listener) bool {
		return listener.Name == end.listener && end.listener != "" && end.process.missed(listener) != ""
	})
	port.Bypass, _ = p.passes(end.port)
	port.Outside, _ = p.outside(end.port)
	return port
}

// forNodes reports whether only nodes talk over a listener: clients have another one. That of clients outside is
// none for those in the mesh.
func (p *process) forNodes(listener string) bool {
	nodes := p.NodeListeners()
	return slices.Contains(nodes, listener) &&
		slices.ContainsFunc(p.listeners(), func(other workload.Listener) bool {
			return !slices.Contains(nodes, other.Name) && !p.forOutside(other.Name)
		})
}

func (s *service) reach() SelectingService {
	reach := SelectingService{Object: s.Object, Name: s.Name, Headless: surroundings.Headless(s.Object), ClientTLS: s.clientTLS().(string), Refused: s.refusedPort() != nil, Closed: s.closedPort()}
	for _, port := range s.ports() {
		if mode, tls := s.clientMode(s, port); mode != "istio-mutual" && tls.Rule.Root != nil {
			reach.Rule = tls.Rule
		}
	}
	for _, port := range s.serverPorts() {
		one := &servicePort{s, port}
		number, _ := port.Get("port").Int()
		reach.Ports = append(reach.Ports, ServicePort{port, int(number), s.target(port), one.protocolWord().(string), one.protocolKind().(string)})
	}
	return reach
}
