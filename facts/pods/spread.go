package pods

import (
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// spreadFacts describe how a process's pods are scheduled.
var spreadFacts = []facts.Row{
	facts.Text("spread", []string{"", "yes", "no"},
		"whether topologySpreadConstraints or a podAntiAffinity that select these pods spread them across nodes; empty if they are pinned to a node or to other pods, if replicas is 1 or unset, or if another process in the pod reports it",
		(*process).spread, (*process).spreadPlace),
}

// keepsData reports whether the process is a broker or quorum member with several replicas.
func (p *process) keepsData() bool {
	return (p.inQuorum() || p.Role == catalogue.Broker) && p.replicas() > 1
}

// spreadTerms returns the pod's topology spread constraints and anti-affinity terms.
func (p *pod) spreadTerms() []*document.Node {
	affinity := p.Pod.At("spec", "affinity", "podAntiAffinity")
	return slices.Concat(p.Pod.At("spec", "topologySpreadConstraints").Items(), affinity.Get(required).Items(), preferredTerms(affinity))
}

// The required and preferred lists of an affinity.
const (
	required  = "requiredDuringSchedulingIgnoredDuringExecution"
	preferred = "preferredDuringSchedulingIgnoredDuringExecution"
)

func preferredTerms(affinity *document.Node) []*document.Node {
	var all []*document.Node
	for _, weighted := range affinity.Get(preferred).Items() {
		all = append(all, weighted.Get("podAffinityTerm"))
	}
	return all
}

// nodeName is the label that uniquely identifies a node.
const nodeName = "kubernetes.io/hostname"

// isColocated reports whether the pods are deliberately placed on one node or next to other pods.
// Spreading them would make them unschedulable.
func (p *pod) isColocated() bool {
	spec := p.Pod.Get("spec")
	affinity := spec.At("affinity", "podAffinity")
	onNode := func(term *document.Node) bool { return term.Get("topologyKey").Text() == nodeName }
	return spec.Get("nodeName").Text() != "" || spec.At("nodeSelector", nodeName) != nil ||
		slices.ContainsFunc(affinity.Get(required).Items(), onNode) ||
		slices.ContainsFunc(preferredTerms(affinity), func(term *document.Node) bool { return onNode(term) && p.selectsSelf(term) }) ||
		namesOneNode(spec.At("affinity", "nodeAffinity", required, "nodeSelectorTerms").Items())
}

// namesOneNode reports whether node affinity terms select exactly one node by name.
func namesOneNode(terms []*document.Node) bool {
	return len(terms) == 1 && slices.ContainsFunc(slices.Concat(terms[0].Get("matchExpressions").Items(), terms[0].Get("matchFields").Items()), func(one *document.Node) bool {
		key := one.Get("key").Text()
		return (key == nodeName || key == "metadata.name") && one.Get("operator").Text() == "In" && len(one.Get("values").Items()) == 1
	})
}

// selectsSelf reports whether a constraint or term selects the workload's own pods. A
// namespaceSelector is assumed to match their namespace.
func (p *pod) selectsSelf(term *document.Node) bool {
	labels := p.Pod.At("metadata", "labels")
	if !surroundings.Selects(term.Get("labelSelector"), labels) {
		return false
	}
	if slices.ContainsFunc(term.Get("mismatchLabelKeys").Items(), func(key *document.Node) bool { return labels.Get(key.Text()) != nil }) {
		return false
	}
	namespaces := term.Get("namespaces").Items()
	return len(namespaces) == 0 || term.Get("namespaceSelector") != nil ||
		slices.ContainsFunc(namespaces, func(name *document.Node) bool { return name.Text() == p.Object.Namespace })
}

func (p *process) spread() any {
	switch {
	case !p.keepsData(), p.processes[slices.IndexFunc(p.processes, (*process).keepsData)] != p:
		return ""
	case slices.ContainsFunc(p.spreadTerms(), p.selectsSelf):
		return string(mesh.Yes)
	case p.isColocated():
		return ""
	default:
		return string(mesh.No)
	}
}

// spreadPlace returns the selector of the first spread term, or the pod spec if there is none.
func (p *process) spreadPlace() facts.Place {
	if terms := p.spreadTerms(); len(terms) > 0 {
		return facts.Nearest(terms[0], "labelSelector")
	}
	return facts.Nearest(p.Pod, "spec")
}
