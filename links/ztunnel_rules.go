package links

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
)

// This file holds the ways in which ztunnel reads an AuthorizationPolicy differently from a sidecar
// (handleRule in pilot/pkg/serviceregistry/ambient, and rbac.rs in istio/ztunnel).

var (
	// ztunnelKeys are the attributes that ztunnel matches in a when condition.
	ztunnelKeys = []string{"source.ip", "source.namespace", "source.principal", "destination.ip", "destination.port"}
	// ztunnelFields are those that it matches in a source or operation.
	ztunnelFields = append([]string{"source.serviceAccount"}, ztunnelKeys...)
)

// beyondZtunnel returns the first attribute that makes istiod drop the rule from an ALLOW policy for
// ztunnel, or "". It ignores trustDomains instead.
func (r *rule) beyondZtunnel() string {
	for _, one := range r.conditions {
		switch inWhen := slices.Contains(r.when, one); {
		case inWhen && !slices.Contains(ztunnelKeys, one.key), !inWhen && one.isSet() && one.key != "source.trustDomain" && !slices.Contains(ztunnelFields, one.key):
			return one.key
		}
	}
	return ""
}

// matchesInZtunnel is like matches. A source, operation or condition that has no attribute left which
// ztunnel knows matches nothing, so a DENY on HTTP fields alone denies no connection.
func (r *rule) matchesInZtunnel(client *caller, denies bool) mesh.Answer {
	if !denies && r.beyondZtunnel() != "" {
		return mesh.No
	}
	all := func(conditions []*condition, known []string) mesh.Answer {
		answer, empty := mesh.Yes, true
		for _, one := range conditions {
			if one.isSet() && slices.Contains(known, one.key) {
				answer, empty = mesh.All(answer, one.matches(client, r.policy.namespace)), false
			}
		}
		return mesh.All(answer, mesh.AnswerOf(!empty))
	}
	inFields := func(conditions []*condition) mesh.Answer { return all(conditions, ztunnelFields) }
	answer := mesh.All(anyOf(r.from, inFields), anyOf(r.to, inFields))
	for i := range r.when {
		answer = mesh.All(answer, all(r.when[i:i+1], ztunnelKeys))
	}
	return answer
}

// isLiteralPrincipal is isPrincipal for ztunnel, to which neither cluster.local nor an alias stands
// for the trust domain (istio/ztunnel#1260).
func (c *caller) isLiteralPrincipal(value string, domains []string) bool {
	return wildcard(value, domains[0]+"/"+c.path())
}

// aliasedDomain returns the first trust domain in the rule's principals that a sidecar takes for the
// mesh's and ztunnel does not, or "". domains is a result of domainsOf.
func (r *rule) aliasedDomain(domains []string) string {
	for _, one := range r.conditions {
		if one.key != "source.principal" || len(domains) == 0 {
			continue
		}
		for _, values := range [][]string{one.values.all(), one.without.all()} {
			for _, value := range values {
				domain, path, _ := strings.Cut(value, "/")
				if strings.Count(path, "/") == 3 && (domain == localDomain || slices.Contains(domains, domain)) && !slices.Contains(values, domains[0]+"/"+path) {
					return domain
				}
			}
		}
	}
	return ""
}

// explainZtunnel returns the reason and the fix for a denial that a sidecar would not make, or empty
// strings.
func (t *Tracer) explainZtunnel(ctx context.Context, client *caller, pod *End, denied Decision) (decided Decision, fix string) {
	policies, asSidecar := t.authorizerOf(ctx, pod), *client
	asSidecar.ztunnel = false
	answer, by := policies.allow.match(&asSidecar, false)
	if denying, rule := policies.deny.match(client, true); denying == mesh.Yes {
		answer, _ = policies.deny.match(&asSidecar, true)
		answer, by = mesh.Not(answer), rule
	} else if answer != mesh.Yes {
		asSidecar.http = true
		answer, by = policies.allow.match(&asSidecar, false)
	}
	if answer != mesh.Yes {
		return denied, ""
	}
	denied.In, denied.Node = by.policy.Object, by.node
	if alias := by.aliasedDomain(client.domains); alias != "" {
		denied.Because += ": " + literalDomainReason(alias, client.domains[0])
		return denied, literalDomainFix(by.policy, alias, client.domains[0])
	}
	if key := by.beyondZtunnel(); key != "" {
		denied.Because += fmt.Sprintf(": ztunnel drops the rule of %s that has a condition on %s", by.policy.name, key)
	}
	return denied, ""
}

func literalDomainReason(alias, domain string) string {
	return fmt.Sprintf("ztunnel takes %s in a principal literally, and the trust domain is %s", alias, domain)
}

func literalDomainFix(p *policy, alias, domain string) string {
	return fmt.Sprintf("in AuthorizationPolicy %s, replace %s with %s, which sidecars accept too", p.name, alias, domain)
}
