package strimzi

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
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

// Selector returns the labels that select all pods of a component.
func (m *Model) Selector(component Component) *document.Node {
	return document.View(text(ClusterLabel, m.Object.Name), text(kindLabel, m.Object.Kind), text(NameLabel, m.name(component)))
}

// podLabels merges the template's labels, the operator's own, and those inherited from the resource,
// in that order of precedence.
//
// Sources: Labels.java and WorkloadUtils.java of strimzi/strimzi-kafka-operator.
func (m *Model) podLabels(g *Group, owner, template *document.Node, own []*document.Node) *document.Node {
	own = append(own, m.Selector(g.Component).Entries()...)
	own = append(own,
		text("strimzi.io/component-type", string(g.Component)),
		text("app.kubernetes.io/name", string(g.Component)),
		text("app.kubernetes.io/instance", m.Object.Name),
		text("app.kubernetes.io/part-of", "strimzi-"+m.Object.Name),
		text("app.kubernetes.io/managed-by", "strimzi-cluster-operator"),
	)
	if g.Workload.Kind == podSet {
		own = append(own, text("strimzi.io/controller", "strimzipodset"), text(podSetLabel, g.Workload.Name))
	}
	return mergeLabels(template.At("metadata", "labels").Entries(), own, inheritedLabels(owner))
}

// serviceLabels returns the labels that users set on a Service: in the listener's configuration, in
// the Kafka resource's template with the given name, or on the resource itself.
func (m *Model) serviceLabels(template string, configured *document.Node) *document.Node {
	root := m.Resource.Root
	return mergeLabels(configured.Entries(), root.At("spec", "kafka", "template", template, "metadata", "labels").Entries(), inheritedLabels(root))
}

// inheritedLabels returns the labels that the operator copies from a resource to what it creates.
func inheritedLabels(owner *document.Node) (all []*document.Node) {
	for _, label := range owner.At("metadata", "labels").Entries() {
		if !strings.HasPrefix(label.Key, "app.kubernetes.io/") && !strings.HasPrefix(label.Key, "kustomize.toolkit.fluxcd.io") {
			all = append(all, text(label.Key, label.Text()))
		}
	}
	return all
}

// mergeLabels merges lists of labels. Earlier lists take precedence.
func mergeLabels(lists ...[]*document.Node) *document.Node {
	var all []*document.Node
	seen := map[string]bool{}
	for _, label := range slices.Concat(lists...) {
		if !seen[label.Key] {
			seen[label.Key], all = true, append(all, label)
		}
	}
	return document.View(all...)
}
