package inventory

import (
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
)

// This file works out which Kafka cluster a client, or a pod that writes ACLs, connects to.

// SameCluster reports whether two sets of brokers form one Kafka cluster.
func (s *BrokerConfig) SameCluster(other *BrokerConfig) mesh.Answer {
	if s.Operated || other.Operated || s.Cluster == other.Cluster {
		return mesh.AnswerOf(s.Cluster == other.Cluster && s.Operated == other.Operated)
	}
	return s.node.SameCluster(other.node)
}

// ConfigOf returns the authorizer config of a listener's brokers, or nil.
func (inv *Inventory) ConfigOf(listener *pods.ClientListener) *BrokerConfig {
	at := slices.IndexFunc(inv.Brokers, func(config *BrokerConfig) bool {
		return config.Name == listener.Brokers || config.Brokers == listener.Brokers
	})
	if at < 0 {
		return nil
	}
	return inv.Brokers[at]
}

// BrokersAt returns the brokers behind endpoints.
func (inv *Inventory) BrokersAt(endpoints []Endpoint) (all []*BrokerConfig) {
	for _, one := range endpoints {
		if config := inv.ConfigOf(one.Listener); config != nil {
			all = append(all, config)
		}
	}
	return all
}

// ClusterOf returns the workloads or the resource of the one cluster that clients connect to, at an address
// or else at those in their configuration. It returns nil if there is no such cluster, or no other.
func (inv *Inventory) ClusterOf(clients []*links.Client, to links.Address) (names []pods.ClusterName) {
	var reached []*BrokerConfig
	for _, client := range clients {
		reached = append(reached, inv.BrokersAt(inv.EndpointsOf(client, to))...)
	}
	isOther := func(one *BrokerConfig) bool { return one.SameCluster(reached[0]) != mesh.Yes }
	if len(reached) == 0 || slices.ContainsFunc(reached, isOther) || !slices.ContainsFunc(inv.Brokers, isOther) {
		return nil
	}
	for _, one := range inv.Brokers {
		if !isOther(one) {
			names = append(names, one.Cluster)
		}
	}
	return names
}

var errUnknownCluster = errors.New("it may connect to another Kafka cluster; add the brokers' ConfigMaps and the Services of their quorum with --context-file")

// writesTo reports whether a pod's ACL commands go to the cluster of the selected brokers. They count
// as doing so if their Services lead to no known broker. It returns an error if the selected brokers
// form several clusters, and the pod only writes to one.
func (inv *Inventory) writesTo(pod *Source, selected []*BrokerConfig) (mesh.Answer, error) {
	reached := inv.BrokersAt(inv.endpointsMatching(func(at pods.Address) bool {
		return slices.Contains(pod.Conditions.Services, aclsource.Service{Namespace: at.Namespace, Name: at.Service})
	}))
	answers := map[mesh.Answer]*BrokerConfig{}
	for _, target := range reached {
		own := map[mesh.Answer]*BrokerConfig{}
		for _, one := range selected {
			answer := target.SameCluster(one)
			own[answer] = one
			answers[answer] = one
		}
		if own[mesh.Yes] != nil && own[mesh.No] != nil {
			return mesh.Unknown, fmt.Errorf("the objects belong to several Kafka clusters (%s, %s); select one with --cluster", own[mesh.Yes].Cluster, own[mesh.No].Cluster)
		}
	}
	switch {
	case answers[mesh.Unknown] != nil && answers[mesh.Yes] == nil, answers[mesh.No] != nil && len(answers) > 1:
		return mesh.Unknown, nil
	case answers[mesh.No] != nil:
		return mesh.No, nil
	default:
		return mesh.Yes, nil
	}
}

// IsChosen reports whether a listener belongs to the chosen Kafka cluster.
func (sel *Selection) IsChosen(inv *Inventory, listener *pods.ClientListener) bool {
	config := inv.ConfigOf(listener)
	return config == nil || sel.MatchesCluster(config.Cluster)
}
