package operators

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// ConfluentKafka is the broker resource kind of Confluent for Kubernetes.
var ConfluentKafka = surroundings.Kind{Group: "platform.confluent.io", Name: "Kafka"}

// maxNodes limits the number of brokers examined per cluster.
const maxNodes = 1000

// confluentPort is the port of the "external" listener in Confluent for Kubernetes.
const confluentPort = 9092

// ExternalListener is a listener in a custom resource at which clients outside the mesh reach each
// broker by its own hostname.
type ExternalListener struct {
	// Node is the listener's definition in the resource.
	Node *document.Node
	Name string
	Port int
	// TLS is true if the brokers terminate TLS. Asks is true if they authenticate clients.
	TLS, Asks bool

	root *document.Node
}

// FindExposed returns the listener that advertises hostnames under a domain, or nil.
//
// Sources: GenericKafkaListenerConfiguration.java in strimzi/strimzi-kafka-operator, and
// https://docs.confluent.io/operator/current/co-statichostbased.html.
func FindExposed(root *document.Node, domain string) *ExternalListener {
	switch surroundings.KindOf(root) {
	case surroundings.StrimziKafka:
		for _, l := range strimzi.Listeners(root) {
			if slices.ContainsFunc(l.AdvertisedHosts(), func(name string) bool { return strings.HasSuffix(name, "."+domain) }) {
				return &ExternalListener{l.Node, l.Name, l.Port, l.Node.Get("tls").IsTrue(), strimzi.Authenticates(root, l.Node) != mesh.No, root}
			}
		}
	case ConfluentKafka:
		listeners := root.At("spec", "listeners")
		for _, listener := range append(slices.Clone(listeners.Get("custom").Items()), listeners.Get("external")) {
			if routing(listener).Get("domain").Text() == domain {
				port, _ := listener.Get("port").Int()
				return &ExternalListener{listener, cmp.Or(listener.Get("name").Text(), "external"), cmp.Or(int(port), confluentPort), listener.At("tls", "enabled").IsTrue(), authenticates(listener), root}
			}
		}
	}
	return nil
}

// authenticates reports whether a Confluent listener authenticates its clients.
func authenticates(listener *document.Node) bool {
	by := listener.At("authentication", "type").Text()
	return by != "" && by != "none"
}

// TakesListener reports whether a resource can express such a listener. Koperator cannot, because
// its external listeners advertise only addresses that the operator itself routes.
func TakesListener(root *document.Node) bool {
	kind := surroundings.KindOf(root)
	return kind == surroundings.StrimziKafka || kind == ConfluentKafka
}

// routing returns the host-based routing config of a Confluent listener.
func routing(listener *document.Node) *document.Node {
	return listener.At("externalAccess", "staticForHostBasedRouting")
}

// Broker is one broker as external clients see it.
type Broker struct {
	// Name is its advertised hostname.
	Name string
	// Pod is the name of its pod. Service names its per-broker Service, and is empty if the
	// operator creates none.
	Pod, Service string
}

// Brokers returns the brokers behind the listener and the name of the bootstrap Service. settled is
// false if the node IDs are predicted for a new cluster.
func (e *ExternalListener) Brokers(ctx context.Context, namespace string, state surroundings.Surroundings) (all []Broker, service string, settled bool) {
	name := workload.Identify(e.root).Name
	if surroundings.KindOf(e.root) == ConfluentKafka {
		replicas, _ := e.root.At("spec", "replicas").Int()
		prefix := "b"
		if configured := routing(e.Node).Get("brokerPrefix"); configured != nil {
			prefix = configured.Text()
		}
		for ordinal := range min(replicas, maxNodes) {
			all = append(all, Broker{Name: fmt.Sprintf("%s%d.%s", prefix, ordinal, routing(e.Node).Get("domain").Text()), Pod: fmt.Sprintf("%s-%d", name, ordinal)})
		}
		return all, "", true
	}
	m := strimzi.Describe(ctx, surroundings.Object{Root: e.root}, namespace, state)
	listener := strimzi.Listener{Node: e.Node, Name: e.Name, Port: e.Port}
	for _, g := range m.Brokers() {
		for _, id := range g.IDs {
			all = append(all, Broker{listener.AdvertisedHost(g, id), strimzi.PodName(g, id), listener.BrokerService(g, id)})
		}
	}
	return all, listener.Bootstrap(name), m.Settled
}

// Selector returns the labels that select the operator's broker pods.
//
// Source: networking/external-access-static-host-based in
// confluentinc/confluent-kubernetes-examples.
func (e *ExternalListener) Selector(namespace string) *document.Node {
	name := workload.Identify(e.root).Name
	if surroundings.KindOf(e.root) == ConfluentKafka {
		return document.View(document.NewString(name).WithKey("app"), document.NewString(namespace).WithKey("clusterId"), document.NewString("kafka").WithKey("type"))
	}
	return Selector(name)
}

// ServicesOfBrokers returns the per-broker Services that Strimzi creates for a Kafka resource.
func ServicesOfBrokers(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings) []surroundings.Object {
	if m := strimzi.Describe(ctx, surroundings.Object{Root: root}, namespace, state); m != nil {
		return m.BrokerServices()
	}
	return nil
}
