package operators

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// ConfluentKafka is the kind of resource out of which Confluent for Kubernetes makes brokers.
var ConfluentKafka = surroundings.Kind{Group: "platform.confluent.io", Name: "Kafka"}

// maxNodes bounds the brokers of one cluster that are looked at.
const maxNodes = 1000

// confluentPort is that of the listener that Confluent for Kubernetes calls external.
const confluentPort = 9092

// ExternalListener is a listener of an operator's resource by which clients outside of the mesh reach each broker by a name of
// its own.
type ExternalListener struct {
	// Node describes it.
	Node *document.Node
	Name string
	Port int
	// TLS says that the brokers do it, and Asks that they ask clients who they are.
	TLS, Asks bool

	root *document.Node
}

// FindExposed returns the listener whose brokers tell clients names below a domain; nil where there is none.
//
// Sources: GenericKafkaListenerConfiguration.java of strimzi/strimzi-kafka-operator, and
// https://docs.confluent.io/operator/current/co-statichostbased.html.
func FindExposed(root *document.Node, domain string) *ExternalListener {
	switch surroundings.KindOf(root) {
	case surroundings.StrimziKafka:
		for _, l := range strimzi.Listeners(root) {
			if slices.ContainsFunc(l.AdvertisedHosts(), func(name string) bool { return strings.HasSuffix(name, "."+domain) }) {
				return &ExternalListener{l.Node, l.Name, l.Port, l.Node.Get("tls").IsTrue(), asks(l.Node), root}
			}
		}
	case ConfluentKafka:
		listeners := root.At("spec", "listeners")
		for _, listener := range append(slices.Clone(listeners.Get("custom").Items()), listeners.Get("external")) {
			if routing(listener).Get("domain").Text() == domain {
				port, _ := listener.Get("port").Int()
				return &ExternalListener{listener, cmp.Or(listener.Get("name").Text(), "external"), cmp.Or(int(port), confluentPort), listener.At("tls", "enabled").IsTrue(), asks(listener), root}
			}
		}
	}
	return nil
}

// asks reports whether a listener knows its clients, as Strimzi and Confluent's operator say it.
func asks(listener *document.Node) bool {
	by := listener.At("authentication", "type").Text()
	return by != "" && by != "none"
}

// TakesListener reports whether a resource has a field for such a listener. Koperator's external listeners advertise only
// what the operator itself leads there.
func TakesListener(root *document.Node) bool {
	kind := surroundings.KindOf(root)
	return kind == surroundings.StrimziKafka || kind == ConfluentKafka
}

// routing is how a listener of Confluent's operator says the names of its brokers.
func routing(listener *document.Node) *document.Node {
	return listener.At("externalAccess", "staticForHostBasedRouting")
}

// Broker is one of several as clients outside see it.
type Broker struct {
	// Name is the one that it tells them.
	Name string
	// Pod is the name of its pod, and Service leads to it alone. Service is empty where the operator makes none.
	Pod, Service string
}

// Brokers returns those behind the listener, and the Service that leads to any of them. settled is false where their
// numbers are those of a new cluster.
func (e *ExternalListener) Brokers(ctx context.Context, namespace string, around surroundings.Surroundings) (all []Broker, service string, settled bool) {
	name := workload.Identify(e.root).Name
	if surroundings.KindOf(e.root) == ConfluentKafka {
		replicas, _ := e.root.At("spec", "replicas").Int()
		prefix := "b"
		if said := routing(e.Node).Get("brokerPrefix"); said != nil {
			prefix = said.Text()
		}
		for ordinal := range min(replicas, maxNodes) {
			all = append(all, Broker{Name: fmt.Sprintf("%s%d.%s", prefix, ordinal, routing(e.Node).Get("domain").Text()), Pod: fmt.Sprintf("%s-%d", name, ordinal)})
		}
		return all, "", true
	}
	m := strimzi.Describe(ctx, surroundings.Object{Root: e.root}, namespace, around)
	listener := strimzi.Listener{Node: e.Node, Name: e.Name, Port: e.Port}
	for _, g := range m.Brokers() {
		for _, id := range g.IDs {
			all = append(all, Broker{listener.AdvertisedHost(g, id), g.PodName(id), listener.BrokerService(g, id)})
		}
	}
	return all, listener.Bootstrap(name), m.Settled
}

// Selector has the labels by which the operator's pods of brokers are found.
//
// Source: networking/external-access-static-host-based in confluentinc/confluent-kubernetes-examples.
func (e *ExternalListener) Selector(namespace string) *document.Node {
	name := workload.Identify(e.root).Name
	if surroundings.KindOf(e.root) == ConfluentKafka {
		return mapping("app", name, text("clusterId", namespace), text("type", "kafka"))
	}
	return Selector(name)
}

// ServicesOfBrokers are those that Strimzi makes for each broker of a Kafka resource, and that lead to no other.
func ServicesOfBrokers(ctx context.Context, root *document.Node, namespace string, around surroundings.Surroundings) []surroundings.Object {
	if m := strimzi.Describe(ctx, surroundings.Object{Root: root}, namespace, around); m != nil {
		return m.BrokerServices()
	}
	return nil
}
