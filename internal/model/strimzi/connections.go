package strimzi

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// Target is a port of a group's pods that Strimzi's own components connect to.
type Target struct {
	Group *Group
	// Host is empty for a REST API, whose Service is not modeled.
	Host string
	Port int
}

// Targets returns what the pods of a group connect to within their own Kafka cluster.
//
// Sources: KafkaBrokerConfigurationBuilder.java, EntityTopicOperator.java, CruiseControl.java and
// KafkaExporter.java of strimzi/strimzi-kafka-operator.
func (m *Model) Targets(from *Group) (all []Target) {
	switch from.Component {
	case Node:
		all = slices.Concat(m.pods(Node, ControlPlanePort), m.zooKeeper())
		if from.Broker {
			all = append(all, m.pods(Node, ReplicationPort)...)
		}
	case ZooKeeper:
		all = slices.Concat(m.pods(ZooKeeper, followerPort), m.pods(ZooKeeper, electionPort))
	case EntityOperator, CruiseControl, Exporter:
		all = m.brokers()
	default:
	}
	// A pod's connection to itself does not pass through its sidecar.
	return slices.DeleteFunc(all, func(to Target) bool { return to.Group.Workload == from.Workload && len(from.IDs) == 1 })
}

// CurrentOperatorTargets returns what the current Cluster Operator connects to. It uses the agent's
// port to find out why a node is not ready.
//
// Sources: KafkaRoller.java, KafkaAgentClient.java, ZookeeperLeaderFinder.java and the assembly
// operators of strimzi/strimzi-kafka-operator.
func (m *Model) CurrentOperatorTargets() []Target {
	all := slices.Concat(m.brokers(), m.pods(Node, ControlPlanePort), m.pods(Node, AgentPort), m.pods(ZooKeeper, zooKeeperPort))
	managesConnectors := m.Resource.Root.At("metadata", "annotations", "strimzi.io/use-connector-resources").Text() == "true"
	for _, g := range m.Groups {
		switch {
		case g.Component == CruiseControl:
			all = append(all, Target{Group: g, Port: cruiseControlPort})
		case g.Component == MirrorMaker, g.Component == Connect && managesConnectors:
			all = append(all, Target{Group: g, Port: connectPort})
		}
	}
	return all
}

// OperatorTargets returns what the Cluster Operator connects to, given what is visible of its version.
func (m *Model) OperatorTargets(ctx context.Context, around surroundings.Surroundings) []Target {
	all := m.CurrentOperatorTargets()
	if len(m.Nodes()) > 0 && InferVersion(ctx, m.Resource.Root, m.Object.Namespace, around).ControllerAPI.Answer == mesh.No {
		return slices.DeleteFunc(all, func(to Target) bool { return to.Group.Component == Node && to.Port == ControlPlanePort })
	}
	return all
}

// OperatorPorts returns the ports of a component that have to be open to the Cluster Operator. They do
// not depend on its version, so that a policy for them survives an upgrade.
func OperatorPorts(component Component) []int {
	switch component {
	case Node:
		return []int{ControlPlanePort, ReplicationPort, AgentPort}
	case ZooKeeper:
		return []int{zooKeeperPort}
	case CruiseControl:
		return []int{cruiseControlPort}
	case Connect, MirrorMaker:
		return []int{connectPort}
	default:
		return nil
	}
}

// StrictTargets returns the operator's targets that certainly reject a client without a sidecar.
func (m *Model) StrictTargets(ctx context.Context, around surroundings.Surroundings) []Target {
	return slices.DeleteFunc(m.OperatorTargets(ctx, around), func(to Target) bool {
		pod := to.Group.Pod
		if mesh.Of(ctx, mesh.FindSidecar(pod), m.Object.Namespace, around).Answer != mesh.Yes || mesh.InboundBypass(pod, to.Port) != nil ||
			to.Group.Assumed && m.SelectedByPool(ctx, around, surroundings.PeerAuthentication).Root != nil {
			return true
		}
		peer, known := mesh.PeerMode(ctx, around, mesh.Inbound{Namespace: m.Object.Namespace, Labels: pod.At("metadata", "labels"), Port: to.Port})
		return known != surroundings.Found || peer.Mode != "STRICT"
	})
}

// SelectedByPool returns a policy of that kind that selects pods by node pool or role, or the zero
// Object. Its effect on an assumed group is unknown.
func (m *Model) SelectedByPool(ctx context.Context, around surroundings.Surroundings, kind surroundings.Kind) surroundings.Object {
	policies, _ := around.Objects(ctx, kind, m.Object.Namespace)
	for _, policy := range policies {
		selector := policy.Root.At("spec", "selector", "matchLabels")
		if slices.ContainsFunc(poolLabels, func(label string) bool { return selector.Get(label) != nil }) {
			return policy
		}
	}
	return surroundings.Object{}
}

// brokers are the two steps of an admin client on the replication listener.
func (m *Model) brokers() []Target {
	each := m.pods(Node, ReplicationPort)
	if len(each) == 0 {
		return nil
	}
	return append([]Target{{each[0].Group, m.host(m.Object.Name + bootstrapSuffix), ReplicationPort}}, each...)
}

func (m *Model) zooKeeper() (all []Target) {
	if servers := m.Of(ZooKeeper); len(servers) > 0 {
		all = append(all, Target{servers[0], m.host(m.Object.Name + zooKeeperClientSuffix), zooKeeperPort})
	}
	return all
}

// pods returns one pod of each group of a component that listens on a port.
func (m *Model) pods(component Component, port int) (all []Target) {
	for _, g := range m.Of(component) {
		if !slices.ContainsFunc(m.Ports(g), func(open Port) bool { return open.Number == port }) {
			continue
		}
		host := m.host(m.Subdomain(g))
		if len(g.IDs) > 0 {
			host = g.PodName(g.IDs[0]) + "." + host
		}
		all = append(all, Target{g, host, port})
	}
	return all
}
