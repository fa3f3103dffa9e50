package operators

import (
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// KoperatorCluster is Koperator's cluster resource kind.
var KoperatorCluster = surroundings.Kind{Group: "kafka.banzaicloud.io", Name: "KafkaCluster"}

// Brokers returns the objects that an operator generates for a resource's brokers, with one entry
// per kind of pod. It returns nil if the resource's listener format is not supported.
func Brokers(root *document.Node, namespace string) []*GeneratedPods {
	return BrokersIn(context.Background(), root, namespace, surroundings.None{})
}

// BrokersIn is like Brokers, with one entry for each Strimzi node pool in the cluster state.
func BrokersIn(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings) []*GeneratedPods {
	if surroundings.KindOf(root) == surroundings.StrimziKafka {
		return strimziBrokers(strimzi.Describe(ctx, surroundings.Object{Root: root}, namespace, state))
	}
	if surroundings.KindOf(root) != KoperatorCluster {
		return nil
	}
	object := workload.Identify(root)
	if object.Namespace == "" {
		object.Namespace = namespace
	}
	return koperatorBrokers(object, root.Get("spec"))
}

// koperatorBrokers models the broker pods and Services that Koperator generates.
//
// Sources: allBrokerService.go, headlessService.go, service.go and pod.go in pkg/resources/kafka,
// and GetBrokerConfig in api/v1beta1/kafkacluster_types.go, in adobe/koperator.
func koperatorBrokers(object verdict.Object, spec *document.Node) (all []*GeneratedPods) {
	var listeners, ports []*document.Node
	for _, listener := range slices.Concat(spec.At("listenersConfig", "internalListeners").Items(), spec.At("listenersConfig", "externalListeners").Items()) {
		if number := listener.Get("containerPort"); number != nil {
			listeners = append(listeners, listener)
			ports = append(ports, mapping("name", "tcp-"+listener.Get("name").Text(), number.As("port"), number.As("targetPort"), text("protocol", "TCP")))
		}
	}
	selector := func(more ...*document.Node) *document.Node {
		return document.View(append(more, text("app", "kafka"), text("kafka_cr", object.Name))...)
	}
	add := func(id string, group, own *document.Node) {
		services := []surroundings.Object{serviceOf(object.Name+"-headless", object.Namespace, "None", selector(), ports)}
		if !spec.Get("headlessServiceEnabled").IsTrue() {
			services = []surroundings.Object{
				serviceOf(object.Name+"-all-broker", object.Namespace, "", selector(), ports),
				serviceOf(object.Name+"-"+id, object.Namespace, "", selector(text("brokerId", id)), ports),
			}
		}
		all = append(all, &GeneratedPods{Services: services, Listeners: listeners, Pod: surroundings.Object{Root: document.View(
			text("apiVersion", "v1"), text("kind", "Pod"),
			mapping("name", object.Name+"-"+id, text("namespace", object.Namespace),
				selector(entriesOf("brokerLabels", own, group)...).WithKey("labels"),
				document.View(entriesOf("brokerAnnotations", own, group)...).WithKey("annotations"),
			).WithKey("metadata"))}})
	}
	groups := map[string]bool{}
	for _, broker := range spec.Get("brokers").Items() {
		name, own := broker.Get("brokerConfigGroup").Text(), broker.Get("brokerConfig")
		group := spec.At("brokerConfigGroups", name)
		if len(all) == maxParts || own == nil && groups[name] || spec.Get("kRaft").IsTrue() && !servesClients(own, group) {
			continue
		}
		groups[name] = groups[name] || own == nil
		id, _ := broker.Get("id").Int()
		add(strconv.FormatInt(id, 10), group, own)
	}
	if all == nil {
		add("0", nil, nil)
	}
	return all
}

// servesClients reports whether a node has the broker role. Koperator merges the roles of a broker
// and its group.
func servesClients(configurations ...*document.Node) bool {
	return slices.ContainsFunc(configurations, func(one *document.Node) bool {
		return slices.ContainsFunc(one.Get("processRoles").Items(), func(role *document.Node) bool { return role.Text() == string(catalogue.Broker) })
	})
}

// entriesOf merges a mapping field from several nodes. Earlier nodes take precedence.
func entriesOf(field string, places ...*document.Node) (all []*document.Node) {
	for _, place := range places {
		for _, entry := range place.Get(field).Entries() {
			if !slices.ContainsFunc(all, func(known *document.Node) bool { return known.Key == entry.Key }) {
				all = append(all, entry)
			}
		}
	}
	return all
}
