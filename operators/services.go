package operators

import (
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// GeneratedPods is what an operator makes of a resource, as far as others can connect to it.
type GeneratedPods struct {
	// Services are those by whose names the pods are dialled.
	Services []surroundings.Object
	// Pod stands for all pods of the brokers, with the labels by which the Services find them.
	Pod surroundings.Object
	// Listeners are the nodes of the resource that describe the listeners of the brokers.
	Listeners []*document.Node
}

// Makes returns what Strimzi creates for a Kafka resource whose node pools are not known; nil for any
// other object.
func Makes(root *document.Node, namespace string) *GeneratedPods {
	if all := Brokers(root, namespace); surroundings.KindOf(root) == surroundings.StrimziKafka && len(all) > 0 {
		return all[0]
	}
	return nil
}

// strimziBrokers returns nil for listeners in a form that Strimzi no longer reads.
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

// serviceOf is a Service, with a cluster IP where it is given.
func serviceOf(name, namespace, address string, selector *document.Node, ports []*document.Node) surroundings.Object {
	spec := []*document.Node{selector.WithKey("selector"), document.NewSequence(ports...).WithKey("ports")}
	if address != "" {
		spec = append(spec, text("clusterIP", address))
	}
	return surroundings.Object{Root: document.View(text("apiVersion", "v1"), text("kind", "Service"),
		mapping("name", name, text("namespace", namespace)).WithKey("metadata"), document.View(spec...).WithKey("spec"))}
}

// Selector has the labels by which Strimzi finds the pods of a Kafka resource's brokers.
func Selector(name string) *document.Node {
	m := strimzi.Model{Object: verdict.Object{Kind: surroundings.StrimziKafka.Name, Name: name}}
	return m.Selector(strimzi.Node)
}

func text(key, value string) *document.Node { return document.NewString(value).WithKey(key) }

// mapping has one entry with a text, and more nodes.
func mapping(key, value string, more ...*document.Node) *document.Node {
	return document.View(append([]*document.Node{text(key, value)}, more...)...)
}
