package rbacsync

import (
	"slices"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
)

// fit ranks how well an object suits a Kafka cluster.
func fit(outcome *kafkaroles.Outcome) int {
	switch {
	case len(outcome.Requests) == 0 && !slices.ContainsFunc(outcome.Problems, func(p *kafkaroles.Problem) bool { return p.Reason == kafkaroles.NotDelegated }):
		return 2
	case len(outcome.Requests)+len(outcome.ACLs)+len(outcome.REST) > 0:
		return 1
	default:
		return 0
	}
}

// assign drops the outcomes that grant nothing on one Kafka cluster and suit another better, so that a
// team gets no complaints about a cluster that it does not use.
func assign(results map[string]*kafkaroles.Result) {
	best := map[*kafkaroles.Object]int{}
	for _, result := range results {
		for _, outcome := range result.Outcomes {
			best[outcome.Object] = max(best[outcome.Object], fit(outcome))
		}
	}
	for _, result := range results {
		result.Outcomes = slices.DeleteFunc(result.Outcomes, func(outcome *kafkaroles.Outcome) bool {
			return len(outcome.ACLs)+len(outcome.REST) == 0 && fit(outcome) < best[outcome.Object]
		})
	}
}

// compareWith resolves the objects for the other Kafka clusters too, and notes which of them each is for.
func (s *state) compareWith(objects *kafkaroles.Objects, own string, config *rolesconfig.Config, trustDomain string) {
	others := slices.DeleteFunc(slices.Clone(config.Clusters), func(c rolesconfig.Cluster) bool { return c.Name == own })
	results := map[string]*kafkaroles.Result{own: s.Result}
	for _, other := range others {
		results[other.Name] = objects.Resolve(config.Target(other, other.MeshNaming(trustDomain)))
	}
	assign(results)
	s.alsoFor = map[*kafkaroles.Object][]string{}
	for _, other := range others {
		for _, outcome := range results[other.Name].Outcomes {
			s.alsoFor[outcome.Object] = append(s.alsoFor[outcome.Object], other.Name)
		}
	}
}
