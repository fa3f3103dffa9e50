package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/workload"
)

// This file works out which Kafka cluster a client, or a pod that writes ACLs, connects to.

// nodeOf locates an object's brokers in their cluster. It does so on first use, when all Services are known.
func (inv *inventory) nodeOf(ctx context.Context, p *pipeline.Pipeline, object pipeline.Request) func() *topology.Node {
	return sync.OnceValue(func() *topology.Node {
		own := p.Client(ctx, object)
		if own == nil {
			return nil
		}
		return topology.NodeOf(ctx, &workload.Workload{Object: own.Object, Root: object.Root, Pod: own.Pod, Processes: own.Processes}, inv.services)
	})
}

func (s *brokerConfig) sameCluster(other *brokerConfig) mesh.Answer {
	if s.Operated || other.Operated || s.Cluster == other.Cluster {
		return mesh.AnswerOf(s.Cluster == other.Cluster && s.Operated == other.Operated)
	}
	return s.node().SameCluster(other.node())
}

// configOf returns the authorizer config of a listener's brokers, or nil.
func (inv *inventory) configOf(listener *pods.ClientListener) *brokerConfig {
	at := slices.IndexFunc(inv.brokers, func(config *brokerConfig) bool {
		return config.object == listener.Brokers || config.Brokers == listener.Brokers
	})
	if at < 0 {
		return nil
	}
	return inv.brokers[at]
}

func (inv *inventory) brokersAt(endpoints []endpoint) (all []*brokerConfig) {
	for _, one := range endpoints {
		if config := inv.configOf(one.listener); config != nil {
			all = append(all, config)
		}
	}
	return all
}

// clusterOfClient returns the workloads or the resource of the one cluster that the client of --as
// connects to. It returns nil if there is no such cluster, or no other.
func (q *canIOptions) clusterOfClient(inv *inventory, as objectRef) (names []pods.ClusterName) {
	client, err := q.find(inv, as.kind, as.name)
	if err != nil {
		return nil // resolvePrincipal reports it
	}
	reached := inv.brokersAt(inv.endpointsOf(client, q.to))
	isOther := func(one *brokerConfig) bool { return one.sameCluster(reached[0]) != mesh.Yes }
	if len(reached) == 0 || slices.ContainsFunc(reached, isOther) || !slices.ContainsFunc(inv.brokers, isOther) {
		return nil
	}
	for _, one := range inv.brokers {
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
func (inv *inventory) writesTo(pod *aclObject, selected []*brokerConfig) (mesh.Answer, error) {
	reached := inv.brokersAt(inv.endpointsMatching(func(at pods.Address) bool {
		return slices.Contains(pod.Conditions.Services, aclsource.Service{Namespace: at.Namespace, Name: at.Service})
	}))
	answers := map[mesh.Answer]*brokerConfig{}
	for _, target := range reached {
		own := map[mesh.Answer]*brokerConfig{}
		for _, one := range selected {
			answer := target.sameCluster(one)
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
