package companions

import (
	"slices"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

type destinationRuleSpec struct {
	// Host is the short Service name, which works with any cluster domain. Istio qualifies it with
	// the rule's namespace.
	Host          string        `yaml:"host"`
	TrafficPolicy trafficPolicy `yaml:"trafficPolicy"`
}

type trafficPolicy struct {
	TLS mtls `yaml:"tls"`
}

// destinationRule generates the rule that makes a Service's clients use mTLS. It applies to
// headless Services, and to any Service whose clients send plaintext to pods that reject it.
func (s *generator) destinationRule(svc *pods.SelectingService) {
	name, label := svc.Name.Name, "Service "+svc.Name.Name
	if svc.Headless {
		label = "headless " + label
	}
	if svc.ClientTLS == "istio-mutual" {
		s.omitFor(verdict.CompanionAlready, svc.Object, nil, "a DestinationRule already makes clients of %s use mTLS", label)
		return
	}
	if rule := svc.Rule; rule.Root != nil {
		s.omitFor(verdict.CompanionOwnRule, rule, rule.Root.At("spec", "host"),
			"DestinationRule skipped for %s: rule %s applies to it and does not set ISTIO_MUTUAL for all ports", label, rule.Root.At("metadata", "name").Text())
		return
	}
	if s.hiddenRule("DestinationRule for "+label, name) {
		return
	}
	required := false
	for _, port := range svc.Ports {
		if !s.acceptsMTLS(label, port.Target) {
			return
		}
		required = required || s.requiresMTLS(port.Target)
	}
	why := "a client whose proxy discovers " + label + " before its pods exist would keep sending plaintext and get connection resets"
	switch {
	case svc.Closed != 0:
		s.omitFor(verdict.CompanionBypass, svc.Object, nil, "DestinationRule skipped for %s: it also routes to port %d, which does not accept mTLS", label, svc.Closed)
		return
	case s.plain != surroundings.Absent && !required && !svc.Refused:
		s.omitForPlaintext("DestinationRule skipped for "+label, "its pods accept that")
		return
	case s.plain == surroundings.Found:
		why = "its pods require mTLS; without this rule, mesh clients send plaintext to " + label + " and get connection resets"
	}
	s.write(surroundings.DestinationRule, verdict.CompanionDestinationRule,
		s.newManifest("networking.istio.io/v1", "DestinationRule", name, destinationRuleSpec{name, trafficPolicy{mtls{"ISTIO_MUTUAL"}}}), "%s", why)
}

// disablesMTLS reports whether a DestinationRule turns off, or may turn off, Istio mTLS for a
// Service's clients.
func disablesMTLS(svc *pods.SelectingService) bool {
	return svc.ClientTLS == "disable" || svc.ClientTLS == "other" || svc.ClientTLS == "unknown" && svc.Rule.Root != nil
}

// withoutMTLS reports whether any of the Services has such a rule, or may have one. If so, it records that the
// policy, which would block their clients, is omitted.
func (s *generator) withoutMTLS(policy string, services []pods.SelectingService) bool {
	if s.ambient() {
		return false // HBONE does not depend on DestinationRules
	}
	for i := range services {
		svc := &services[i]
		if s.hiddenRule(policy, svc.Name.Name) {
			return true
		}
		if !disablesMTLS(svc) {
			continue
		}
		why := "this rule turns off Istio mTLS for clients of Service %s"
		if svc.ClientTLS == "unknown" {
			why = "this rule conflicts with another about Istio mTLS for Service %s, and their precedence is unknown"
		}
		s.omitFor(verdict.CompanionOwnRule, svc.Rule, svc.Rule.Root.At("spec", "host"), "%s skipped: "+why, policy, svc.Name.Name)
		return true
	}
	return false
}

// inPlaintext reports whether clients send plaintext to the pods because not every Service has a
// DestinationRule for mTLS. If so, it records that the policy, which would block them, is omitted.
func (s *generator) inPlaintext(policy string, services []pods.SelectingService) bool {
	ruled := len(services) > 0 && !slices.ContainsFunc(services, func(svc pods.SelectingService) bool { return svc.ClientTLS != "istio-mutual" })
	if s.plain == surroundings.Absent || ruled {
		return false
	}
	s.omitForPlaintext(policy+" skipped", "the new policy would block them")
	return true
}

// omitForPlaintext records an omission caused by clients that send plaintext.
func (s *generator) omitForPlaintext(what, then string) {
	why := "this policy makes clients send plaintext, regardless of workload-level policies"
	switch {
	case s.plainBy.Policy.Root == nil:
		s.omit(verdict.CompanionPlaintext, s.workload.Root, "%s: clients send plaintext because the mesh has enableAutoMtls: false, and %s", what, then)
		return
	case s.plain == surroundings.Unknown:
		why = "clients may send plaintext because this policy conflicts with another for the same pods"
	}
	s.omitFor(verdict.CompanionPlaintext, s.plainBy.Policy, s.plainBy.Node, "%s: %s, and %s", what, why, then)
}

// requiresMTLS reports whether the proxy accepts only mTLS on a port.
func (s *generator) requiresMTLS(target int) bool {
	return slices.ContainsFunc(s.surface.Ports, func(port pods.Port) bool {
		return port.Number == target && port.Bypass == nil && port.Peer == "strict"
	})
}

// acceptsMTLS reports whether the proxy accepts mTLS on a port, and records an omission if not.
func (s *generator) acceptsMTLS(service string, target int) bool {
	for i := range s.surface.Ports {
		switch port := &s.surface.Ports[i]; {
		case port.Number != target:
		case port.Bypass != nil:
			s.omit(verdict.CompanionBypass, port.Bypass, "DestinationRule skipped for %s: port %d bypasses the proxy", service, target)
			return false
		case port.Peer == "disable":
			s.omit(verdict.CompanionOwnPolicy, port.Process.Container, "DestinationRule skipped for %s: a PeerAuthentication disables mTLS on port %d", service, target)
			return false
		}
	}
	return true
}
