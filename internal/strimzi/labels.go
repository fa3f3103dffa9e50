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
	for _, label := range owner.At("metadata", "labels").Entries() {
		if !strings.HasPrefix(label.Key, "app.kubernetes.io/") && !strings.HasPrefix(label.Key, "kustomize.toolkit.fluxcd.io") {
			own = append(own, text(label.Key, label.Text()))
		}
	}
	var all []*document.Node
	seen := map[string]bool{}
	for _, label := range slices.Concat(template.At("metadata", "labels").Entries(), own) {
		if !seen[label.Key] {
			seen[label.Key], all = true, append(all, label)
		}
	}
	return document.View(all...)
}
