package topology

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Node is a workload or pod that runs a Kafka broker or KRaft controller. It does not keep the manifest
// in memory.
type Node struct {
	// owner is the workload itself, or the controller of a pod.
	owner  verdict.Object
	name   string
	isPod  bool
	labels map[string]string
	// controller is true if it runs a KRaft controller.
	controller bool
	// quorum lists the controllers and ZooKeeper servers that it names, apart from those on localhost.
	quorum      []member
	quorumKnown bool
}

// NodeOf returns the Kafka node that a workload runs, or nil. w may be nil.
func NodeOf(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) *Node {
	if w == nil || !slices.ContainsFunc(w.Processes, func(p *workload.Process) bool { return p.Role.ServesKafka() }) {
		return nil
	}
	n := nameOnly(w)
	for _, process := range w.Processes {
		if process.Role.ServesKafka() {
			n.controller = n.controller || process.Controller
			n.readQuorum(ctx, process, Origin{Namespace: w.Object.Namespace, Pod: w.Pod}, state)
		}
	}
	return n
}

// nameOnly returns a Node with what a name can lead to.
func nameOnly(w *workload.Workload) *Node {
	n := &Node{
		owner:  w.Object,
		name:   w.Object.Name,
		isPod:  w.Pod == w.Root,
		labels: surroundings.Labels(w.Pod.At("metadata", "labels")),
	}
	if workload.ControllerOf(w.Root) != nil {
		n.owner = workload.OwnerOf(w.Root)
		n.owner.Namespace = w.Object.Namespace
	}
	n.owner.APIVersion = ""
	return n
}

// HasRemoteQuorum reports whether the node is known to name a controller or ZooKeeper server that is not
// on localhost.
func (n *Node) HasRemoteQuorum() bool { return n != nil && len(n.quorum) > 0 }

// QuorumNamespace returns the namespace of the Service behind the node's quorum, or else its own.
func (n *Node) QuorumNamespace() string {
	for _, one := range n.quorum {
		if one.found {
			return one.targets[0].namespace
		}
	}
	return n.owner.Namespace
}

// SameCluster reports whether two nodes belong to one Kafka cluster. That is so if they name a common
// controller or ZooKeeper server, if one names the other as its controller, or if they are pods of one
// workload. The answer is unknown if either is nil.
func (n *Node) SameCluster(other *Node) mesh.Answer {
	if n == nil || other == nil {
		return mesh.Unknown
	}
	// The pods of a workload differ during a rollout, but two templates of one name are two environments.
	if n.owner == other.owner && (n.isPod || other.isPod || !n.HasRemoteQuorum() || !other.HasRemoteQuorum()) {
		return mesh.Yes
	}
	if n.names(other) || other.names(n) {
		return mesh.Yes
	}
	answer := mesh.No
	if !n.quorumKnown || !other.quorumKnown {
		answer = mesh.Unknown
	}
	for i := range n.quorum {
		for j := range other.quorum {
			if answer = either(answer, n.quorum[i].same(&other.quorum[j])); answer == mesh.Yes {
				return answer
			}
		}
	}
	return answer
}

// names reports whether the node's quorum includes a controller.
func (n *Node) names(controller *Node) bool {
	return controller.controller && n.hasInQuorum(controller)
}

// Uses reports whether the node is known to name the pods of a ZooKeeper workload.
func (n *Node) Uses(zooKeeper *workload.Workload) bool { return n.hasInQuorum(nameOnly(zooKeeper)) }

func (n *Node) hasInQuorum(server *Node) bool {
	return slices.ContainsFunc(n.quorum, func(one member) bool { return len(one.targets) > 0 && one.targets[0].leadsTo(server) })
}

// either returns yes if one answer is yes, and no if both are.
func either(a, b mesh.Answer) mesh.Answer {
	if a == mesh.Yes || b == mesh.No {
		return a
	}
	return b
}
