package links

import (
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// localDomain is an alias for the mesh's own trust domain in principals.
const localDomain = surroundings.DefaultTrustDomain

// domainsOf returns the mesh trust domain followed by its aliases, or nil if it is unknown.
func domainsOf(m surroundings.Mesh) []string {
	if m.TrustDomain == "" {
		return nil
	}
	return append([]string{m.TrustDomain}, textsOf(m.TrustDomainAliases)...)
}

// inEachDomain reports whether any of values matches the client. If the trust domain is unknown, it
// tries every domain that could affect the result, and returns unknown if they disagree.
func (c *caller) inEachDomain(values []string, fits func(value string, domains []string) bool) mesh.Answer {
	possible := [][]string{c.domains}
	if len(c.domains) == 0 {
		possible = [][]string{{localDomain}, {"another.example"}}
		seen := map[string]bool{localDomain: true}
		for _, value := range values {
			if domain, _, _ := strings.Cut(value, "/"); strings.Trim(domain, "*") != "" && !seen[domain] {
				seen[domain], possible = true, append(possible, []string{strings.Trim(domain, "*")})
			}
		}
	}
	var answers []mesh.Answer
	for _, domains := range possible {
		answer := mesh.No
		if slices.ContainsFunc(values, func(value string) bool { return fits(value, domains) }) {
			answer = mesh.Yes
		}
		answers = append(answers, answer)
	}
	if slices.Contains(answers, mesh.Yes) && slices.Contains(answers, mesh.No) {
		return mesh.Unknown
	}
	return answers[0]
}

// inTrustDomain matches the trust domain against a pattern with an optional "*" in any position. An
// alias also matches. Unlike in a principal, cluster.local has no special meaning.
func inTrustDomain(value string, domains []string) bool {
	begin, end, wild := strings.Cut(value, "*")
	if !wild {
		return slices.Contains(domains, value)
	}
	return len(domains[0]) >= len(begin+end) && strings.HasPrefix(domains[0], begin) && strings.HasSuffix(domains[0], end)
}

// isPrincipal matches TRUST-DOMAIN/ns/NAMESPACE/sa/ACCOUNT against a pattern with an optional "*"
// at either end.
//
// cluster.local or an alias only stands for the trust domain if the pattern has all five parts
// (pilot/pkg/security/trustdomain). "cluster.local/ns/events/*" matches no client in another trust
// domain.
func (c *caller) isPrincipal(value string, domains []string) bool {
	rest := "/ns/" + c.namespace + "/sa/" + c.account
	domain, path, _ := strings.Cut(value, "/")
	if strings.Count(path, "/") != 3 || domain == "*" || domain != localDomain && !slices.ContainsFunc(domains, func(one string) bool { return wildcard(domain, one) }) {
		return wildcard(value, domains[0]+rest)
	}
	return wildcard(value, domains[0]+rest) || wildcard(domains[0]+"/"+path, domains[0]+rest)
}

// inNamespace matches the client's namespace against a pattern with "*" in any position. As in
// Istio, the wildcard can also match the rest of the SPIFFE ID.
func (c *caller) inNamespace(value string) bool {
	if !strings.Contains(value, "*") {
		return value == c.namespace
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(value), `\*`, ".*")
	return regexp.MustCompile("^/ns/" + pattern + "/").MatchString("/ns/" + c.namespace + "/sa/" + c.account)
}

// wildcard matches text against a pattern with an optional leading or trailing "*".
func wildcard(pattern, text string) bool {
	if end, ok := strings.CutPrefix(pattern, "*"); ok {
		return strings.HasSuffix(text, end)
	}
	if begin, ok := strings.CutSuffix(pattern, "*"); ok {
		return strings.HasPrefix(text, begin)
	}
	return pattern == text
}
