package strimzi

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/surroundings"
)

// The labels that the operator puts on pods.
const (
	ClusterLabel    = "strimzi.io/cluster"
	NameLabel       = "strimzi.io/name"
	kindLabel       = "strimzi.io/kind"
	poolLabel       = "strimzi.io/pool-name"
	brokerLabel     = "strimzi.io/broker-role"
	controllerLabel = "strimzi.io/controller-role"
	podNameLabel    = "strimzi.io/pod-name"
	podSetLabel     = "strimzi.io/controller-name"
)

// OperatorLabels select the pods of the Cluster Operator, as its own NetworkPolicies do.
var OperatorLabels = map[string]string{kindLabel: "cluster-operator"}

// poolLabels differ between the node pools of a cluster.
var poolLabels = []string{poolLabel, podSetLabel, brokerLabel, controllerLabel}

// Parent describes a resource of one of the Kinds as the parent of other objects.
func Parent(kind surroundings.Kind, name string) operated.Parent {
	return operated.Parent{
		Kind: kind, Name: name, Label: ClusterLabel, MayManageACLs: kind == surroundings.StrimziKafka,
		Product: product, Inputs: "the Kafka resource %s and its KafkaNodePools",
	}
}

// ParentOf returns the parent of a pod, or of a KafkaUser, KafkaConnector or another of Strimzi's resources.
func ParentOf(object *document.Node) operated.Parent {
	name, own := ClusterOf(object), surroundings.KindOf(object)
	switch labeled := (surroundings.Kind{Group: surroundings.StrimziKafka.Group, Name: object.At("metadata", "labels", kindLabel).Text()}); {
	case own == ConnectorKind:
		return Parent(surroundings.StrimziConnect, name)
	case labeled != surroundings.StrimziKafka && slices.Contains(Kinds, labeled):
		return Parent(labeled, name)
	case name != "" || own.Group == labeled.Group:
		return Parent(surroundings.StrimziKafka, name)
	default:
		return operated.Parent{}
	}
}

// Selector returns the labels that select all pods of a component.
func (m *Model) Selector(component operated.Component) *document.Node {
	return document.View(operated.Text(ClusterLabel, m.Object.Name), operated.Text(kindLabel, m.Object.Kind), operated.Text(NameLabel, m.name(component)))
}

// podLabels merges the template's labels, the operator's own, and those inherited from the resource,
// in that order of precedence.
//
// Sources: Labels.java and WorkloadUtils.java of strimzi/strimzi-kafka-operator.
func (m *Model) podLabels(g *operated.Group, owner, template *document.Node, own []*document.Node) *document.Node {
	own = append(own, m.Selector(g.Component).Entries()...)
	own = append(own,
		operated.Text("strimzi.io/component-type", string(g.Component)),
		operated.Text("app.kubernetes.io/name", string(g.Component)),
		operated.Text("app.kubernetes.io/instance", m.Object.Name),
		operated.Text("app.kubernetes.io/part-of", "strimzi-"+m.Object.Name),
		operated.Text("app.kubernetes.io/managed-by", "strimzi-cluster-operator"),
	)
	if g.Workload.Kind == podSet {
		own = append(own, operated.Text("strimzi.io/controller", "strimzipodset"), operated.Text(podSetLabel, g.Workload.Name))
	}
	return operated.Merge(template.At("metadata", "labels").Entries(), own, inheritedLabels(owner))
}

// serviceLabels returns the labels that users set on a Service: in the listener's configuration, in
// the Kafka resource's template with the given name, or on the resource itself.
func (m *Model) serviceLabels(template string, configured *document.Node) *document.Node {
	root := m.Resource.Root
	return operated.Merge(configured.Entries(), root.At("spec", "kafka", "template", template, "metadata", "labels").Entries(), inheritedLabels(root))
}

// inheritedLabels returns the labels that the operator copies from a resource to what it creates.
func inheritedLabels(owner *document.Node) (all []*document.Node) {
	for _, label := range owner.At("metadata", "labels").Entries() {
		if !strings.HasPrefix(label.Key, "app.kubernetes.io/") && !strings.HasPrefix(label.Key, "kustomize.toolkit.fluxcd.io") {
			all = append(all, operated.Text(label.Key, label.Text()))
		}
	}
	return all
}
