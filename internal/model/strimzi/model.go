package strimzi

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Component is a kind of pod, by the value of the label strimzi.io/component-type.
type Component string

// The components. A Node is a broker, a controller, or both.
const (
	Node           Component = "kafka"
	ZooKeeper      Component = "zookeeper"
	EntityOperator Component = "entity-operator"
	CruiseControl  Component = "cruise-control"
	Exporter       Component = "kafka-exporter"
	Connect        Component = "kafka-connect"
	MirrorMaker    Component = "kafka-mirror-maker-2"
	Bridge         Component = "kafka-bridge"
)

// The kinds of workload that hold the pods.
const podSet, deployment = "StrimziPodSet", "Deployment"

// componentRow describes one component.
type componentRow struct {
	component Component
	resource  surroundings.Kind
	// field leads from spec to the component's settings; empty if they are in spec itself.
	field string
	// suffix follows the resource's name in the names of the workload and the service account.
	suffix, workload string
}

// Sources: the classes named *Resources in api/, and the models in cluster-operator/, of
// strimzi/strimzi-kafka-operator.
var components = []componentRow{
	{Node, surroundings.StrimziKafka, "kafka", "-kafka", podSet},
	{ZooKeeper, surroundings.StrimziKafka, "zookeeper", "-zookeeper", podSet},
	{EntityOperator, surroundings.StrimziKafka, "entityOperator", "-entity-operator", deployment},
	{CruiseControl, surroundings.StrimziKafka, "cruiseControl", "-cruise-control", deployment},
	{Exporter, surroundings.StrimziKafka, "kafkaExporter", "-kafka-exporter", deployment},
	{Connect, surroundings.StrimziConnect, "", "-connect", podSet},
	{MirrorMaker, surroundings.StrimziMirrorMaker, "", "-mirrormaker2", podSet},
	{Bridge, surroundings.StrimziBridge, "", "-bridge", deployment},
}

// Kinds are the kinds of resource that Describe reads.
var Kinds = []surroundings.Kind{surroundings.StrimziKafka, surroundings.StrimziConnect, surroundings.StrimziMirrorMaker, surroundings.StrimziBridge}

// Model is what the Cluster Operator creates for one resource.
type Model struct {
	Resource surroundings.Object
	// Object names the resource, with the namespace that it will be in.
	Object    verdict.Object
	Groups    []*Group
	Listeners []Listener
	// Internal only applies to a Kafka resource.
	Internal InternalSecurity
	// Settled is false if node IDs are predicted as for a new cluster with several pools.
	Settled bool
}

// Group is a set of pods with one template: a node pool, or all pods of another component.
type Group struct {
	Component Component
	// Workload is the StrimziPodSet or Deployment that holds the pods.
	Workload verdict.Object
	// Pod stands for all of them. It has their labels, annotations, service account and ports.
	Pod *document.Node
	// Source is the object that has the pod template.
	Source surroundings.Object
	// Pool, Broker and Controller only apply to nodes.
	Pool               string
	Broker, Controller bool
	// IDs are the numbers in the pod names; empty if they are not known.
	IDs []int64
	// Assumed is true for a group that stands in for node pools that are not visible.
	Assumed bool
}

// Describe returns the model of a Kafka, KafkaConnect, KafkaMirrorMaker2 or KafkaBridge, and nil for
// any other object. namespace applies to a resource that names none.
func Describe(ctx context.Context, resource surroundings.Object, namespace string, around surroundings.Surroundings) *Model {
	kind := surroundings.KindOf(resource.Root)
	if !slices.Contains(Kinds, kind) {
		return nil
	}
	m := &Model{Resource: resource, Object: workload.Identify(resource.Root)}
	m.Object.Namespace = cmp.Or(m.Object.Namespace, namespace)
	for _, row := range components {
		switch {
		case row.resource != kind:
		case row.component == Node:
			m.Listeners, m.Internal = Listeners(resource.Root), ReadInternalSecurity(ctx, resource.Root, m.Object.Namespace, around)
			m.addNodes(ctx, around)
		default:
			m.addComponent(row)
		}
	}
	return m
}

// Accounts returns the service accounts that Strimzi reserves for the components of a Kafka resource,
// whether or not the resource deploys them.
func (m *Model) Accounts() (names []string) {
	for _, row := range components {
		if row.resource == surroundings.StrimziKafka {
			names = append(names, m.Object.Name+row.suffix)
		}
	}
	return names
}

// addComponent adds the group of a component other than the nodes, if the resource deploys it.
func (m *Model) addComponent(row componentRow) {
	settings := m.spec()
	if row.field != "" {
		settings = settings.Get(row.field)
	}
	if settings == nil || settings.Kind != document.Mapping ||
		row.component == EntityOperator && settings.Get("topicOperator") == nil && settings.Get("userOperator") == nil {
		return
	}
	g := &Group{Component: row.component, Workload: m.workload(row.workload, m.name(row.component)), Source: m.Resource}
	if replicas, _ := settings.Get("replicas").Int(); row.workload == podSet {
		g.IDs = sequence(replicas)
	}
	m.add(g, m.Resource.Root, settings.At("template", "pod"))
}

// add builds the pod of a group. owner is the resource whose labels the pods inherit.
func (m *Model) add(g *Group, owner, template *document.Node, labels ...*document.Node) {
	metadata := []*document.Node{
		text("name", g.Workload.Name), text("namespace", m.Object.Namespace), m.podLabels(g, owner, template, labels).WithKey("labels"),
	}
	if annotations := template.At("metadata", "annotations"); annotations != nil {
		metadata = append(metadata, annotations.As("annotations"))
	}
	var ports []*document.Node
	for _, port := range m.Ports(g) {
		ports = append(ports, document.View(text("name", port.Name), number("containerPort", port.Number)))
	}
	container := document.View(text("name", string(g.Component)), document.NewSequence(ports...).WithKey("ports"))
	spec := document.View(text("serviceAccountName", m.name(g.Component)), document.NewSequence(container).WithKey("containers"))
	g.Pod = document.View(text("apiVersion", "v1"), text("kind", "Pod"), document.View(metadata...).WithKey("metadata"), spec.WithKey("spec"))
	m.Groups = append(m.Groups, g)
}

// Nodes returns the groups of brokers and controllers.
func (m *Model) Nodes() []*Group { return m.Of(Node) }

// Of returns the groups of one component.
func (m *Model) Of(component Component) []*Group {
	return slices.DeleteFunc(slices.Clone(m.Groups), func(g *Group) bool { return g.Component != component })
}

// Brokers returns the groups of nodes with the broker role.
func (m *Model) Brokers() []*Group {
	return slices.DeleteFunc(m.Nodes(), func(g *Group) bool { return !g.Broker })
}

// PodName returns the name of the group's pod with that ID.
func (g *Group) PodName(id int64) string { return fmt.Sprintf("%s-%d", g.Workload.Name, id) }

// Subdomain returns the headless Service under which the pods of a group have DNS records.
func (m *Model) Subdomain(g *Group) string {
	if g.Component == ZooKeeper {
		return m.Object.Name + zooKeeperNodesSuffix
	}
	return m.Object.Name + headlessSuffix
}

// Replicas returns the pods of a group of nodes or ZooKeeper servers whose IDs are known.
func (m *Model) Replicas(g *Group) (all []workload.Replica) {
	shared := slices.DeleteFunc(slices.Clone(g.Pod.At("metadata", "labels").Entries()), func(label *document.Node) bool {
		return label.Key == podNameLabel || label.Key == workload.PodNameLabel
	})
	for _, id := range g.IDs {
		name := g.PodName(id)
		labels := append(slices.Clip(shared), text(podNameLabel, name), text(workload.PodNameLabel, name))
		all = append(all, workload.Replica{Name: name, Hostname: name, Subdomain: m.Subdomain(g), Labels: document.View(labels...)})
	}
	return all
}

// HasPod reports whether a pod of that name can belong to the group.
func (m *Model) HasPod(g *Group, name string) bool {
	switch {
	case g.Assumed:
		return strings.HasPrefix(name, m.Object.Name+"-") && !slices.ContainsFunc(m.Groups, func(other *Group) bool {
			return !other.Assumed && workload.IsPodOf(name, other.Workload.Name)
		})
	case len(g.IDs) == 0:
		return workload.IsPodOf(name, g.Workload.Name)
	default:
		return slices.ContainsFunc(g.IDs, func(id int64) bool { return g.PodName(id) == name })
	}
}

// name is the name of a component's service account, and its label strimzi.io/name.
func (m *Model) name(component Component) string {
	at := slices.IndexFunc(components, func(row componentRow) bool { return row.component == component })
	return m.Object.Name + components[at].suffix
}

func (m *Model) workload(kind, name string) verdict.Object {
	version := "apps/v1"
	if kind == podSet {
		version = "core.strimzi.io/v1"
	}
	return verdict.Object{APIVersion: version, Kind: kind, Namespace: m.Object.Namespace, Name: name}
}

func (m *Model) spec(path ...string) *document.Node { return m.Resource.Root.Get("spec").At(path...) }

func (m *Model) usesZooKeeper() bool { return len(m.spec("zookeeper").Entries()) > 0 }

func text(key, value string) *document.Node { return document.NewString(value).WithKey(key) }

func number(key string, value int) *document.Node {
	return document.NewNumber(int64(value)).WithKey(key)
}
