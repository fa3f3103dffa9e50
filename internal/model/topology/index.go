package topology

import (
	"slices"

	"github.com/sluice-dev/sluice/mesh"
)

// Cluster identifies a Kafka cluster within an Index. Clusters are numbered from 1, in the order of their
// first node.
type Cluster int

// Index divides nodes into Kafka clusters. Two nodes share one if SameCluster says yes for them, or for
// each link of a chain between them. Nodes for which it is unknown stay apart.
type Index struct{ clusters map[*Node]Cluster }

// NewIndex indexes the nodes that are not nil.
func NewIndex(nodes []*Node) *Index {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return n == nil })
	// Comparing all pairs would be slow in a large Kubernetes cluster.
	waiting := map[string][]*Node{}
	for _, n := range nodes {
		for _, place := range n.places() {
			waiting[place] = append(waiting[place], n)
		}
	}
	x := &Index{clusters: make(map[*Node]Cluster, len(nodes))}
	var last Cluster
	for _, first := range nodes {
		if x.clusters[first] == 0 {
			last++
			x.collect(first, last, waiting)
		}
	}
	return x
}

// ClusterOf returns the cluster of a node, or 0 if the node is not in the index.
func (x *Index) ClusterOf(n *Node) Cluster { return x.clusters[n] }

// collect assigns a node and all that are linked to it to a cluster, and removes them from waiting.
func (x *Index) collect(first *Node, cluster Cluster, waiting map[string][]*Node) {
	x.clusters[first] = cluster
	for queue := []*Node{first}; len(queue) > 0; queue = queue[1:] {
		for _, place := range queue[0].places() {
			waiting[place] = slices.DeleteFunc(waiting[place], func(other *Node) bool {
				if x.clusters[other] == 0 && queue[0].SameCluster(other) == mesh.Yes {
					x.clusters[other] = cluster
					queue = append(queue, other)
				}
				return x.clusters[other] != 0
			})
		}
	}
}

// places returns the namespaces and external hosts that a node is in or refers to. Two nodes for which
// SameCluster says yes have one in common.
func (n *Node) places() []string {
	places := []string{n.owner.Namespace}
	for _, one := range n.quorum {
		if len(one.targets) == 0 || !mesh.InCluster(one.host) {
			places = append(places, one.host)
		}
		for _, t := range one.targets {
			places = append(places, t.namespace)
		}
	}
	slices.Sort(places)
	return slices.Compact(places)
}
