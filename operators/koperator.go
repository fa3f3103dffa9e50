package operators

import (
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// KoperatorCluster is the kind of Koperator's clusters.
var KoperatorCluster = surroundings.Kind{Group: "kafka.banzaicloud.io", Name: "KafkaCluster"}

// Brokers returns what an operator makes of a resource's brokers, one for each kind of pod; nil for a resource whose
// listeners nobody knows to read.
func Brokers(root *document.Node, namespace string) []*GeneratedPods {
	return BrokersIn(context.Background(), root, namespace, surroundings.None{})
}

// BrokersIn is Brokers with one entry for each of Strimzi's node pools that is visible.
func BrokersIn(ctx context.Context, root *document.Node, namespace string, around surroundings.Surroundings) []*GeneratedPods {
	if surroundings.KindOf(root) == surroundings.StrimziKafka {
		return strimziBrokers(strimzi.Describe(ctx, surroundings.Object{Root: root}, namespace, around))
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

// Sources: allBrokerService.go, headlessService.go, service.go and pod.go in pkg/resources/kafka, and GetBrokerConfig
// in api/v1beta1/kafkacluster_types.go, of adobe/koperator.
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

// servesClients tells a broker from a controller alone. The operator joins the roles of a broker and of its group.
func servesClients(configurations ...*document.Node) bool {
	return slices.ContainsFunc(configurations, func(one *document.Node) bool {
		return slices.ContainsFunc(one.Get("processRoles").Items(), func(role *document.Node) bool { return role.Text() == string(catalogue.Broker) })
	})
}

// entriesOf joins the entries of a mapping in several places. The first place counts.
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
