package operators

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/operator"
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

// Selector returns the labels with which Strimzi selects the broker pods of a Kafka resource.
func Selector(name string) *document.Node {
	m := strimzi.Model{Layout: operated.Layout{Object: verdict.Object{Kind: surroundings.StrimziKafka.Name, Name: name}}}
	return m.Selector(operated.Node)
}

// KoperatorCluster is Koperator's cluster resource kind.
var KoperatorCluster = surroundings.KoperatorCluster

// Brokers returns the objects that an operator generates for a resource's brokers, with one entry
// per kind of pod. It returns nil if the resource's listener format is not supported.
func Brokers(root *document.Node, namespace string) []*GeneratedPods {
	return BrokersIn(context.Background(), root, namespace, surroundings.None{})
}

// BrokersIn is like Brokers, with one entry for each Strimzi node pool in the cluster state.
func BrokersIn(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings) (all []*GeneratedPods) {
	m := operator.Describe(ctx, surroundings.Object{Root: root}, namespace, state)
	if m == nil {
		return nil
	}
	var listeners []*document.Node
	for _, port := range operated.AllPorts(m, operated.Node) {
		if port.Declared != nil {
			listeners = append(listeners, port.Declared)
		}
	}
	if listeners == nil {
		return nil
	}
	services := slices.Concat(m.Services(), m.BrokerServices())
	for _, g := range m.Common().Brokers() {
		selecting := slices.DeleteFunc(slices.Clone(services), func(service surroundings.Object) bool {
			return !surroundings.Serves(service, g.Pod.At("metadata", "labels"))
		})
		all = append(all, &GeneratedPods{Services: selecting, Pod: surroundings.Object{Root: g.Pod}, Listeners: listeners})
	}
	return all
}
