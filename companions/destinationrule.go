package companions

import (
	"slices"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

type destinationRuleSpec struct {
	// Host is the short name, so that it holds whatever the cluster's domain is: Istio
	// completes it with the rule's namespace.
	Host          string        `yaml:"host"`
	TrafficPolicy trafficPolicy `yaml:"trafficPolicy"`
}

type trafficPolicy struct {
	TLS mtls `yaml:"tls"`
}

// destinationRule looks for what makes clients of a Service use mTLS: of a headless one, and of
// any whose clients send plaintext to pods that refuse it.
func (s *search) destinationRule(reach *pods.SelectingService) {
	name, called := reach.Name.Name, "Service "+reach.Name.Name
	if reach.Headless {
		called = "headless " + called
	}
	if reach.ClientTLS == "istio-mutual" {
		s.leaveTo(verdict.CompanionAlready, reach.Object, nil, "a DestinationRule makes clients of the %s use mTLS", called)
		return
	}
	if rule := reach.Rule; rule.Root != nil {
		s.leaveTo(verdict.CompanionOwnRule, rule, rule.Root.At("spec", "host"),
			"no DestinationRule is written for the %s: %s governs it, and does not say ISTIO_MUTUAL for all of its ports", called, rule.Root.At("metadata", "name").Text())
		return
	}
	demanded := false
	for _, port := range reach.Ports {
		if !s.takesMTLS(called, port.Target) {
			return
		}
		demanded = demanded || s.demandsMTLS(port.Target)
	}
	why := "a client whose proxy learns of the " + called + " before its pods are there would go on in plaintext, and be reset"
	switch {
	case reach.Closed != 0:
		s.leaveTo(verdict.CompanionBypass, reach.Object, nil, "no DestinationRule is written for the %s: it leads to port %d, too, which takes no mTLS", called, reach.Closed)
		return
	case s.plain != surroundings.Absent && !demanded && !reach.Refused:
		s.leavePlaintext("no DestinationRule is written for the "+called, "its pods take it")
		return
	case s.plain == surroundings.Found:
		why = "its pods demand mTLS, and without the rule clients in the mesh send plaintext to the " + called + ", and are reset"
	}
	s.write(surroundings.DestinationRule, verdict.CompanionDestinationRule,
		s.newManifest("networking.istio.io/v1", "DestinationRule", name, destinationRuleSpec{name, trafficPolicy{mtls{"ISTIO_MUTUAL"}}}), "%s", why)
}

// doesWithoutMTLS reports whether a DestinationRule makes clients of a Service do without the
// mesh's mTLS, or may do so.
func doesWithoutMTLS(reach *pods.SelectingService) bool {
	return reach.ClientTLS == "disable" || reach.ClientTLS == "other" || reach.ClientTLS == "unknown" && reach.Rule.Root != nil
}

// withoutMTLS looks for such a Service, and says that a policy which would cut its clients off
// is not written.
func (s *search) withoutMTLS(policy string, services []pods.SelectingService) bool {
	for i := range services {
		reach := &services[i]
		if !doesWithoutMTLS(reach) {
			continue
		}
		why := "this rule makes clients of Service %s do without the mesh's mTLS"
		if reach.ClientTLS == "unknown" {
			why = "this rule and another one for Service %s disagree about the mesh's mTLS, and nothing tells which one counts"
		}
		s.leaveTo(verdict.CompanionOwnRule, reach.Rule, reach.Rule.Root.At("spec", "host"), "no %s is written: "+why, policy, reach.Name.Name)
		return true
	}
	return false
}

// inPlaintext reports whether clients send plaintext to the pods, since not all Services have a
// DestinationRule that says otherwise. It says that a policy which would cut them off is not
// written.
func (s *search) inPlaintext(policy string, services []pods.SelectingService) bool {
	ruled := len(services) > 0 && !slices.ContainsFunc(services, func(reach pods.SelectingService) bool { return reach.ClientTLS != "istio-mutual" })
	if s.plain == surroundings.Absent || ruled {
		return false
	}
	s.leavePlaintext("no "+policy+" is written", "would be cut off")
	return true
}

// leavePlaintext says what is not written because clients send plaintext.
func (s *search) leavePlaintext(what, then string) {
	why := "clients send plaintext by this policy, whatever one for certain pods says"
	switch {
	case s.plainBy.Policy.Root == nil:
		s.leave(verdict.CompanionPlaintext, s.workload.Root, "%s: clients send plaintext, since the mesh has enableAutoMtls: false, and %s", what, then)
		return
	case s.plain == surroundings.Unknown:
		why = "clients may send plaintext, since this policy and another one for the same pods disagree"
	}
	s.leaveTo(verdict.CompanionPlaintext, s.plainBy.Policy, s.plainBy.Node, "%s: %s, and %s", what, why, then)
}

// demandsMTLS reports whether the proxy answers nothing else on a port.
func (s *search) demandsMTLS(target int) bool {
	return slices.ContainsFunc(s.surface.Ports, func(port pods.Port) bool {
		return port.Number == target && port.Bypass == nil && port.Peer == "strict"
	})
}

// takesMTLS reports whether the proxy answers mTLS on a port, and says so if not.
func (s *search) takesMTLS(service string, target int) bool {
	for i := range s.surface.Ports {
		switch port := &s.surface.Ports[i]; {
		case port.Number != target:
		case port.Bypass != nil:
			s.leave(verdict.CompanionBypass, port.Bypass, "no DestinationRule is written for the %s: port %d does not pass the proxy", service, target)
			return false
		case port.Peer == "disable":
			s.leave(verdict.CompanionOwnPolicy, port.Process.Container, "no DestinationRule is written for the %s: a PeerAuthentication turns mTLS off on port %d", service, target)
			return false
		}
	}
	return true
}
