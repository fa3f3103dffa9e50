package operators

import (
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// GeneratedPods is the network-facing part of what an operator generates from a resource.
type GeneratedPods struct {
	// Services lists the Services that clients connect through.
	Services []surroundings.Object
	// Pod represents all the broker pods, with the labels that the Services select.
	Pod surroundings.Object
	// Listeners holds the listener definitions in the resource.
	Listeners []*document.Node
}

// Makes returns what Strimzi generates for a Kafka resource without considering node pools. It
// returns nil for any other object.
func Makes(root *document.Node, namespace string) *GeneratedPods {
	if all := Brokers(root, namespace); surroundings.KindOf(root) == surroundings.StrimziKafka && len(all) > 0 {
		return all[0]
	}
	return nil
}

// strimziBrokers returns nil if the listeners are in a format that Strimzi no longer supports.
func strimziBrokers(m *strimzi.Model) (all []*GeneratedPods) {
	if len(m.Listeners) == 0 {
		return nil
	}
	services, listeners := m.Services(), make([]*document.Node, len(m.Listeners))
	for i, listener := range m.Listeners {
		listeners[i] = listener.Node
	}
	for _, g := range m.Brokers() {
		all = append(all, &GeneratedPods{Services: services, Pod: surroundings.Object{Root: g.Pod}, Listeners: listeners})
	}
	return all
}

// serviceOf builds a Service, setting clusterIP if address is not empty.
func serviceOf(name, namespace, address string, selector *document.Node, ports []*document.Node) surroundings.Object {
	spec := []*document.Node{selector.WithKey("selector"), document.NewSequence(ports...).WithKey("ports")}
	if address != "" {
		spec = append(spec, text("clusterIP", address))
	}
	return surroundings.Object{Root: document.View(text("apiVersion", "v1"), text("kind", "Service"),
		mapping("name", name, text("namespace", namespace)).WithKey("metadata"), document.View(spec...).WithKey("spec"))}
}

// Selector returns the labels with which Strimzi selects the broker pods of a Kafka resource.
func Selector(name string) *document.Node {
	m := strimzi.Model{Object: verdict.Object{Kind: surroundings.StrimziKafka.Name, Name: name}}
	return m.Selector(strimzi.Node)
}

func text(key, value string) *document.Node { return document.NewString(value).WithKey(key) }

// mapping builds a mapping from one string entry and further nodes.
func mapping(key, value string, more ...*document.Node) *document.Node {
	return document.View(append([]*document.Node{text(key, value)}, more...)...)
}
