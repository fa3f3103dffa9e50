package links

import (
	"slices"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Server is a workload that accepts connections.
type Server struct {
	*End
	// Ports lists its known listening ports. Complete is true if there are no others.
	Ports    []ListeningPort
	Complete bool
	// Config is the object that declares the listeners, if that is not In.
	Config surroundings.Object
	// HasPod reports whether a pod of that name belongs to the server; nil if its pod names are not
	// modeled.
	HasPod func(name string) bool
	// Unknown explains why connections to the server cannot be evaluated; empty if they can.
	Unknown string
	// Replicas lists its pods. It is nil if they are not known one by one, and empty if there are none.
	Replicas []Replica
	// Broker is true if the pods are Kafka brokers. Cluster is equal for the nodes of one Kafka cluster.
	Broker  bool
	Cluster string
	// Definitions is the number of ways in which the manifests define the workload, if there is more
	// than one, and Definition is which of them this is.
	Definition, Definitions int
}

// Replica is one pod of a server.
type Replica struct {
	workload.Replica
	// Advertised maps the port of a listener to the HOST:PORT that this pod advertises for it. It
	// takes precedence over ListeningPort.Advertised, and has workload.HiddenPart for unknown parts.
	Advertised map[int]string
}

// NotAdvertised is the address of a listener that advertised.listeners leaves out.
const NotAdvertised = "-"

// config returns the object that declares the listeners.
func (s *Server) config() surroundings.Object {
	if s.Config.Root != nil {
		return s.Config
	}
	return s.In
}

// ListeningPort is a port on which a process listens.
type ListeningPort struct {
	Number int
	// Name is the Kafka listener name, or empty for other ports.
	Name string
	// TLS is whether the process itself terminates TLS on this port.
	TLS mesh.Answer
	// Advertised is the HOST:PORT from advertised.listeners, or empty if it is unknown.
	Advertised string
	// AdvertisedAt is the position of that value. Inside is true if the listener advertises
	// in-cluster pod names, even if they are unknown.
	AdvertisedAt script.Place
	Inside       bool
	// Missed is true if the process binds to an address that the proxy does not forward to.
	Missed bool

	// Protocol is what the process speaks on the port.
	Protocol Protocol
	// SASL and Certificate are whether the listener requires them of clients; empty means unknown.
	// Mechanisms lists the enabled SASL mechanisms, separated by commas, if they are known.
	SASL, Certificate mesh.Answer
	Mechanisms        string
	// Quorum is true for a controller listener and ZooKeeper's quorum ports. ClientsOnly is true if
	// the cluster's own nodes are known not to use the port.
	Quorum, ClientsOnly bool
	// Reserved is true for a port that an operator keeps for its own components.
	Reserved bool
	// MeshIdentity is true if the listener requires the identity header, and Labeled if the pod has
	// the label that makes its sidecar send one.
	MeshIdentity, Labeled bool
	// Loopback is true if the process binds the port to a loopback address.
	Loopback bool
}

// protocol returns what the port speaks. A named listener is Kafka's.
func (l *ListeningPort) protocol() Protocol {
	switch {
	case l == nil:
		return OtherProtocol
	case l.Name != "":
		return Kafka
	default:
		return l.Protocol
	}
}

// SpeaksKafka reports whether a port is a Kafka listener.
func (s *Server) SpeaksKafka(number int) bool {
	listening := s.on(number)
	return listening != nil && listening.Name != ""
}

// on returns the port with that number, or nil.
func (s *Server) on(number int) *ListeningPort {
	for i := range s.Ports {
		if s.Ports[i].Number == number {
			return &s.Ports[i]
		}
	}
	return nil
}

// named returns the Kafka listener with that name, or nil.
func (s *Server) named(listener string) *ListeningPort {
	i := slices.IndexFunc(s.Ports, func(port ListeningPort) bool { return port.Name == listener })
	if i < 0 {
		return nil
	}
	return &s.Ports[i]
}

// IsForQuorum reports whether a port is a controller listener or one of ZooKeeper's quorum ports.
func (s *Server) IsForQuorum(number int) bool { return s.on(number) != nil && s.on(number).Quorum }

// IsForClientsOnly reports whether the cluster's own nodes are known not to use a port.
func (s *Server) IsForClientsOnly(number int) bool {
	return s.on(number) != nil && s.on(number).ClientsOnly
}
