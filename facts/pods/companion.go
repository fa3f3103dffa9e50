package pods

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// companionFacts report the companion objects that a process's pod is missing.
var companionFacts = []facts.Row{
	missingCompanion("lacks_service", verdict.CompanionService, "the StatefulSet's headless Service", "spec", "serviceName"),
	missingCompanion("lacks_disruption_budget", verdict.CompanionBudget, "a PodDisruptionBudget for the pods", "metadata", "name"),
	missingCompanion("lacks_peer_authentication", verdict.CompanionPeerPolicy, "a PeerAuthentication that requires mTLS on all Kafka and ZooKeeper ports", "metadata", "name"),
	missingCompanion("lacks_election_retry", verdict.CompanionElectionRetry, "an EnvoyFilter that makes the sidecar retry until the ZooKeeper leader is listening", "metadata", "name"),
	missingCompanion("lacks_quorum_policy", verdict.CompanionAuthorization, "an AuthorizationPolicy that restricts the ZooKeeper quorum ports", "metadata", "name"),
	missingCompanion("lacks_way_outside", verdict.CompanionExposed, "the gateway config that routes external clients to the brokers", "spec", "template", "metadata", "annotations", workload.ExposeAnnotation),
	missingCompanion("lacks_client_policy", verdict.CompanionClients, "an AuthorizationPolicy that restricts the pods to their known clients", "metadata", "name"),
}

// missingSuffix ends the description of every lacks_ fact.
const missingSuffix = " is missing and sluice companions would generate it; always false without --complete"

// missingCompanion returns the row for one companion object. Findings point at keys in the
// workload.
func missingCompanion(name string, reason verdict.Code, what string, keys ...string) facts.Row {
	return facts.Boolean(name, "whether "+what+missingSuffix,
		func(p *process) any { return p.companion(reason, "") != nil },
		func(p *process) facts.Place { return missingPlace(p.companion(reason, ""), p.Root, keys...) })
}

// missingPlace returns the place at keys for a missing companion, or the root if missing is nil.
func missingPlace(missing *facts.Companion, root *document.Node, keys ...string) facts.Place {
	if missing == nil {
		return facts.At(root)
	}
	at := facts.Nearest(root, keys...)
	at.Companion = missing
	return at
}

// companion returns the missing companion with the given reason and, unless name is empty, that
// name. It returns nil if there is none.
func (p *pod) companion(reason verdict.Code, name string) *facts.Companion {
	i := slices.IndexFunc(p.companions, func(c facts.Companion) bool { return c.Reason == reason && (name == "" || c.Object.Name == name) })
	if i < 0 {
		return nil
	}
	return &p.companions[i]
}

// missingRule returns the Service's missing DestinationRule, which has the same name, or nil.
func (s *service) missingRule() *facts.Companion {
	return s.companion(verdict.CompanionDestinationRule, s.Name.Name)
}

func (s *service) lacksRulePlace() facts.Place {
	return missingPlace(s.missingRule(), s.Home.Root, "spec", "clusterIP")
}
