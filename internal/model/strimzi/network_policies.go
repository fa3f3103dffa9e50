package strimzi

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/surroundings"
)

// policyVariable turns the generation of NetworkPolicies off if it is false.
const policyVariable = "STRIMZI_NETWORK_POLICY_GENERATION"

const inference = "Strimzi generates NetworkPolicies; its Helm value generateNetworkPolicy or " + policyVariable + " turns that off"

// NetworkPolicies returns the policies that the operator creates for the Kafka nodes and ZooKeeper
// servers, without the rules for metrics and JMX. It returns none if a visible operator has turned
// that off.
//
// Sources: generateNetworkPolicy in KafkaCluster.java, and in ZookeeperCluster.java of release 0.45,
// of strimzi/strimzi-kafka-operator.
func (m *Model) NetworkPolicies(ctx context.Context, around surroundings.Surroundings) (all []surroundings.Object) {
	if len(m.Nodes()) == 0 || !m.generatesPolicies(ctx, around) {
		return nil
	}
	operator, pods := operatorPeer(), m.peer
	rules := []*document.Node{
		ingressRule(ControlPlanePort, pods(operated.Node), operator),
		ingressRule(ReplicationPort, operator, pods(operated.Node), pods(operated.EntityOperator), pods(Exporter), pods(operated.CruiseControl)),
		ingressRule(AgentPort, operator),
	}
	for _, l := range m.Listeners {
		rules = append(rules, ingressRule(l.Port, l.Node.Get("networkPolicyPeers").Items()...))
	}
	all = append(all, m.networkPolicy(operated.Node, rules...))
	if len(m.Of(operated.ZooKeeper)) > 0 {
		all = append(all, m.networkPolicy(operated.ZooKeeper,
			ingressRule(followerPort, pods(operated.ZooKeeper)), ingressRule(electionPort, pods(operated.ZooKeeper)),
			ingressRule(zooKeeperPort, pods(operated.Node), pods(operated.ZooKeeper), pods(operated.EntityOperator), operator)))
	}
	return all
}

func (m *Model) generatesPolicies(ctx context.Context, around surroundings.Surroundings) bool {
	return !slices.ContainsFunc(Operators(ctx, around, m.Object.Namespace), func(o Operator) bool {
		value, _ := o.variable(policyVariable)
		return strings.EqualFold(value, "false")
	})
}

func operatorPeer() *document.Node {
	return document.View(selectorOf("podSelector", operated.Text(kindLabel, OperatorLabels[kindLabel])), document.View().WithKey("namespaceSelector"))
}

func (m *Model) peer(component operated.Component) *document.Node {
	return document.View(selectorOf("podSelector", operated.Text(NameLabel, m.name(component))))
}

func selectorOf(key string, labels ...*document.Node) *document.Node {
	return document.View(document.View(labels...).WithKey("matchLabels")).WithKey(key)
}

// listOf returns a sequence of nodes that stay part of their own trees.
func listOf(key string, items ...*document.Node) *document.Node {
	return &document.Node{Kind: document.Sequence, Key: key, Children: items}
}

func ingressRule(port int, peers ...*document.Node) *document.Node {
	return document.View(listOf("ports", document.View(operated.Number("port", port))), listOf("from", peers...))
}

func (m *Model) networkPolicy(component operated.Component, rules ...*document.Node) surroundings.Object {
	metadata := document.View(operated.Text("name", m.Object.Name+"-network-policy-"+string(component)), operated.Text("namespace", m.Object.Namespace),
		document.View(operated.Text(operated.InferredAnnotation, inference)).WithKey("annotations"))
	spec := document.View(selectorOf("podSelector", m.Selector(component).Entries()...), listOf("ingress", rules...))
	return surroundings.Object{Root: document.View(operated.Text("apiVersion", "networking.k8s.io/v1"), operated.Text("kind", "NetworkPolicy"), metadata.WithKey("metadata"), spec.WithKey("spec"))}
}
