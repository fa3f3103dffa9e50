package operator

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

func (koperator) Brokers(_ context.Context, resource *document.Node, namespace string, _ surroundings.Surroundings) []*Pods {
	if surroundings.KindOf(resource) != surroundings.KoperatorCluster {
		return nil
	}
	object := workload.Identify(resource)
	object.Namespace = cmp.Or(object.Namespace, namespace)
	return koperatorBrokers(object, resource.Get("spec"))
}

// maxBrokerKinds bounds the kinds of broker pod that are modeled for one resource.
const maxBrokerKinds = 256

// koperatorBrokers models the broker pods and Services that Koperator generates.
//
// Sources: allBrokerService.go, headlessService.go, service.go and pod.go in pkg/resources/kafka,
// and GetBrokerConfig in api/v1beta1/kafkacluster_types.go, in adobe/koperator.
func koperatorBrokers(object verdict.Object, spec *document.Node) (pods []*Pods) {
	var listeners, ports []*document.Node
	for _, listener := range koperatorListeners(spec) {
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
		pods = append(pods, &Pods{Services: services, Listeners: listeners, Pod: surroundings.Object{Root: document.View(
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
		if len(pods) == maxBrokerKinds || own == nil && groups[name] || spec.Get("kRaft").IsTrue() && !servesClients(own, group) {
			continue
		}
		groups[name] = groups[name] || own == nil
		id, _ := broker.Get("id").Int()
		add(strconv.FormatInt(id, 10), group, own)
	}
	if pods == nil {
		add("0", nil, nil)
	}
	return pods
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

// serviceOf builds a Service, setting clusterIP if address is not empty.
func serviceOf(name, namespace, address string, selector *document.Node, ports []*document.Node) surroundings.Object {
	spec := []*document.Node{selector.WithKey("selector"), document.NewSequence(ports...).WithKey("ports")}
	if address != "" {
		spec = append(spec, text("clusterIP", address))
	}
	return surroundings.Object{Root: document.View(text("apiVersion", "v1"), text("kind", "Service"),
		mapping("name", name, text("namespace", namespace)).WithKey("metadata"), document.View(spec...).WithKey("spec"))}
}

func text(key, value string) *document.Node { return document.NewString(value).WithKey(key) }

// mapping builds a mapping from one string entry and further nodes.
func mapping(key, value string, more ...*document.Node) *document.Node {
	return document.View(append([]*document.Node{text(key, value)}, more...)...)
}
