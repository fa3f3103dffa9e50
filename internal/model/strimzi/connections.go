package strimzi

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Targets implements operated.Model.
//
// Sources: KafkaBrokerConfigurationBuilder.java, EntityTopicOperator.java, CruiseControl.java and
// KafkaExporter.java of strimzi/strimzi-kafka-operator.
func (m *Model) Targets(from *operated.Group) (all []operated.Target) {
	switch from.Component {
	case operated.Node:
		all = slices.Concat(m.pods(operated.Node, ControlPlanePort), m.zooKeeper())
		if from.Broker {
			all = append(all, m.pods(operated.Node, ReplicationPort)...)
		}
	case operated.ZooKeeper:
		all = slices.Concat(m.pods(operated.ZooKeeper, followerPort), m.pods(operated.ZooKeeper, electionPort))
	case operated.EntityOperator, operated.CruiseControl, Exporter:
		all = m.brokers()
	default:
	}
	// A pod's connection to itself does not pass through its sidecar.
	return slices.DeleteFunc(all, func(to operated.Target) bool { return to.Group.Workload == from.Workload && len(from.IDs) == 1 })
}

// OperatorTargets implements operated.Model. The Cluster Operator uses the agent's port to find out why
// a node is not ready.
//
// Sources: KafkaRoller.java, KafkaAgentClient.java, ZookeeperLeaderFinder.java and the assembly
// operators of strimzi/strimzi-kafka-operator.
func (m *Model) OperatorTargets(ctx context.Context, around surroundings.Surroundings) []operated.Target {
	all := slices.Concat(m.brokers(), m.pods(operated.Node, ControlPlanePort), m.pods(operated.Node, AgentPort), m.pods(operated.ZooKeeper, zooKeeperPort))
	for _, g := range m.Groups {
		switch {
		case g.Component == operated.CruiseControl:
			all = append(all, operated.Target{Group: g, Port: cruiseControlPort})
		case m.managesConnectors(g.Component):
			all = append(all, operated.Target{Group: g, Port: connectPort})
		}
	}
	if around == nil || len(m.Nodes()) == 0 {
		return all
	}
	version := InferVersion(ctx, m.Resource.Root, m.Object.Namespace, around)
	used := map[int]mesh.Answer{ControlPlanePort: version.ControllerAPI.Answer, AgentPort: version.AgentAPI.Answer}
	return slices.DeleteFunc(all, func(to operated.Target) bool { return to.Group.Component == operated.Node && used[to.Port] == mesh.No })
}

// OperatorPorts implements operated.Model.
func (*Model) OperatorPorts(component operated.Component) []int {
	switch component {
	case operated.Node:
		return []int{ControlPlanePort, ReplicationPort, AgentPort}
	case operated.ZooKeeper:
		return []int{zooKeeperPort}
	case operated.CruiseControl:
		return []int{cruiseControlPort}
	case Connect, MirrorMaker:
		return []int{connectPort}
	default:
		return nil
	}
}

// Undecided implements operated.Model. A policy that selects pods by node pool or role may or may not apply
// to an assumed group.
func (m *Model) Undecided(ctx context.Context, g *operated.Group, kind surroundings.Kind, around surroundings.Surroundings) string {
	if !g.Assumed {
		return ""
	}
	policies, _ := around.Objects(ctx, kind, m.Object.Namespace)
	for _, policy := range policies {
		selector := policy.Root.At("spec", "selector", "matchLabels")
		if slices.ContainsFunc(poolLabels, func(label string) bool { return selector.Get(label) != nil }) {
			return fmt.Sprintf("%s %s selects pods by node pool, and not all KafkaNodePools of %s are visible; add them with --context-file",
				kind.Name, workload.Identify(policy.Root).Name, m.Object.Name)
		}
	}
	return ""
}

// brokers are the two steps of an admin client on the replication listener.
func (m *Model) brokers() []operated.Target {
	each := m.pods(operated.Node, ReplicationPort)
	if len(each) == 0 {
		return nil
	}
	return append([]operated.Target{{Group: each[0].Group, Host: m.Host(m.Object.Name + bootstrapSuffix), Port: ReplicationPort}}, each...)
}

func (m *Model) zooKeeper() (all []operated.Target) {
	if servers := m.Of(operated.ZooKeeper); len(servers) > 0 {
		all = append(all, operated.Target{Group: servers[0], Host: m.Host(m.Object.Name + zooKeeperClientSuffix), Port: zooKeeperPort})
	}
	return all
}

// pods returns one pod of each group of a component that listens on a port.
func (m *Model) pods(component operated.Component, port int) (all []operated.Target) {
	for _, g := range m.Of(component) {
		if !operated.Listens(m, g, port) {
			continue
		}
		host := m.Host(m.Subdomain(g))
		if len(g.IDs) > 0 {
			host = PodName(g, g.IDs[0]) + "." + host
		}
		all = append(all, operated.Target{Group: g, Host: host, Port: port})
	}
	return all
}
