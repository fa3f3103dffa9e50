package strimzi

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// The ports that Strimzi keeps for itself on Kafka nodes. All three use its own mutual TLS.
const (
	ControlPlanePort = 9090
	ReplicationPort  = 9091
	AgentPort        = 8443
)

// The ports of the other components.
const (
	zooKeeperPort, followerPort, electionPort = 2181, 2888, 3888
	cruiseControlPort, connectPort            = 9090, 8083
)

// The Services of a Kafka resource, after its name.
const (
	bootstrapSuffix, headlessSuffix             = "-kafka-bootstrap", "-kafka-brokers"
	zooKeeperClientSuffix, zooKeeperNodesSuffix = "-zookeeper-client", "-zookeeper-nodes"
)

// Port is a port on which Kafka, its agent or ZooKeeper listens.
type Port struct {
	// Name is the port's name in the container and in Services.
	Name   string
	Number int
	// Listener is the name of the Kafka listener; empty for other ports.
	Listener string
	TLS      bool
	// Declared is nil for a port that Strimzi opens by itself.
	Declared *Listener
}

// Ports returns the ports of a group of nodes or of ZooKeeper servers, and none for other groups.
//
// Sources: KafkaCluster.java, and ZookeeperCluster.java of release 0.45, of
// strimzi/strimzi-kafka-operator.
func (m *Model) Ports(g *Group) (all []Port) {
	if g.Component == ZooKeeper {
		return []Port{
			{Name: "tcp-clients", Number: zooKeeperPort, TLS: true},
			{Name: "tcp-clustering", Number: followerPort, TLS: true},
			{Name: "tcp-election", Number: electionPort, TLS: true},
		}
	}
	if g.Component != Node {
		return nil
	}
	tls := m.Internal.TLS == mesh.Yes
	// With ZooKeeper, one of the brokers is the controller.
	if g.Controller || m.usesZooKeeper() {
		all = append(all, Port{Name: "tcp-ctrlplane", Number: ControlPlanePort, Listener: "CONTROLPLANE", TLS: tls})
	}
	if g.Broker {
		all = append(all, Port{Name: "tcp-replication", Number: ReplicationPort, Listener: "REPLICATION", TLS: tls})
	}
	all = append(all, Port{Name: "tcp-kafkaagent", Number: AgentPort, TLS: tls})
	for i := range m.Listeners {
		if l := &m.Listeners[i]; g.Broker {
			all = append(all, Port{Name: l.portName(), Number: l.Port, Listener: l.Name, TLS: l.TLS(), Declared: l})
		}
	}
	return all
}

// AllPorts returns the ports that any pod of a component has.
func (m *Model) AllPorts(component Component) []Port {
	return m.Ports(&Group{Component: component, Broker: true, Controller: true})
}

// Services returns the Services that select all brokers, all nodes or all ZooKeeper servers.
func (m *Model) Services() (all []surroundings.Object) {
	if len(m.Nodes()) == 0 {
		return nil
	}
	name, ports := m.Object.Name, m.AllPorts(Node)
	brokers := func() *document.Node {
		return document.View(append(m.Selector(Node).Entries(), text(brokerLabel, "true"))...)
	}
	shared := slices.DeleteFunc(slices.Clone(ports), func(port Port) bool { return port.Declared != nil && !port.Declared.Internal() })
	bootstrap := slices.DeleteFunc(slices.Clone(shared), func(port Port) bool { return port.Declared == nil && port.Number != ReplicationPort })
	all = append(all,
		m.service(name+bootstrapSuffix, m.serviceLabels("bootstrapService", nil), brokers(), false, bootstrap...),
		m.service(name+headlessSuffix, m.serviceLabels("brokersService", nil), m.Selector(Node), true, shared...))
	for _, port := range ports {
		if l := port.Declared; l != nil && !l.Internal() {
			labels := m.serviceLabels("externalBootstrapService", l.Node.At("configuration", "bootstrap", "labels"))
			all = append(all, m.service(l.Bootstrap(name), labels, brokers(), false, port))
		}
	}
	if len(m.Of(ZooKeeper)) > 0 {
		ports := m.AllPorts(ZooKeeper)
		all = append(all,
			m.service(name+zooKeeperClientSuffix, m.serviceLabels("", nil), m.Selector(ZooKeeper), false, ports[0]),
			m.service(name+zooKeeperNodesSuffix, m.serviceLabels("", nil), m.Selector(ZooKeeper), true, ports...))
	}
	return all
}

// BrokerServices returns the Services that select one broker each.
func (m *Model) BrokerServices() (all []surroundings.Object) {
	for _, g := range m.Brokers() {
		for _, port := range m.Ports(g) {
			if port.Declared == nil || port.Declared.Internal() {
				continue
			}
			for _, id := range g.IDs {
				selector := document.View(append(m.Selector(Node).Entries(), text(podNameLabel, g.PodName(id)))...)
				configured := port.Declared.ServiceConfig(g.PodName(id)).Get("labels")
				all = append(all, m.service(port.Declared.BrokerService(g, id), m.serviceLabels("perPodService", configured), selector, false, port))
			}
		}
	}
	return all
}

func (m *Model) service(name string, labels, selector *document.Node, headless bool, ports ...Port) surroundings.Object {
	var items []*document.Node
	for _, port := range ports {
		items = append(items, document.View(text("name", port.Name), number("port", port.Number), number("targetPort", port.Number), text("protocol", "TCP")))
	}
	spec := []*document.Node{selector.WithKey("selector"), document.NewSequence(items...).WithKey("ports")}
	if headless {
		spec = append(spec, text("clusterIP", "None"), document.NewBool(true).WithKey("publishNotReadyAddresses"))
	}
	metadata := document.View(text("name", name), text("namespace", m.Object.Namespace), labels.WithKey("labels"))
	return surroundings.Object{Root: document.View(text("apiVersion", "v1"), text("kind", "Service"), metadata.WithKey("metadata"), document.View(spec...).WithKey("spec"))}
}

// host returns the DNS name of one of the resource's Services.
func (m *Model) host(service string) string {
	if m.Object.Namespace == "" {
		return service
	}
	return service + "." + m.Object.Namespace + ".svc"
}
