package links

import (
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// localDomain stands for the trust domain of the mesh, whatever that is.
const localDomain = surroundings.DefaultTrustDomain

// domainsOf returns the trust domain of a mesh, and then its aliases; none where it is not known.
func domainsOf(m surroundings.Mesh) []string {
	if m.TrustDomain == "" {
		return nil
	}
	return append([]string{m.TrustDomain}, textsOf(m.TrustDomainAliases)...)
}

// inEachDomain reports whether one of the values fits the client. Where the trust domain is not known
// it asks for all that can make a difference.
func (c *caller) inEachDomain(values []string, fits func(value string, domains []string) bool) mesh.Answer {
	possible := [][]string{c.domains}
	if len(c.domains) == 0 {
		possible = [][]string{{localDomain}, {"another.example"}}
		for _, value := range values {
			if domain, _, _ := strings.Cut(value, "/"); strings.Trim(domain, "*") != "" {
				possible = append(possible, []string{strings.Trim(domain, "*")})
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

// inTrustDomain compares a trust domain with a pattern, which may have a "*" anywhere. An alias means
// the mesh's own, too; cluster.local does not, other than in a principal.
func inTrustDomain(value string, domains []string) bool {
	begin, end, wild := strings.Cut(value, "*")
	if !wild {
		return slices.Contains(domains, value)
	}
	return len(domains[0]) >= len(begin+end) && strings.HasPrefix(domains[0], begin) && strings.HasSuffix(domains[0], end)
}

// isPrincipal compares TRUST-DOMAIN/ns/NAMESPACE/sa/ACCOUNT with a pattern, which has "*" at one end.
//
// Only where the pattern has all five parts does cluster.local, or an alias, stand for the trust domain
// (pilot/pkg/security/trustdomain): "cluster.local/ns/events/*" fits nobody in another one.
func (c *caller) isPrincipal(value string, domains []string) bool {
	rest := "/ns/" + c.namespace + "/sa/" + c.account
	domain, path, _ := strings.Cut(value, "/")
	if strings.Count(path, "/") != 3 || domain == "*" || domain != localDomain && !slices.ContainsFunc(domains, func(one string) bool { return wildcard(domain, one) }) {
		return wildcard(value, domains[0]+rest)
	}
	return wildcard(value, domains[0]+rest) || wildcard(domains[0]+"/"+path, domains[0]+rest)
}

// isIn compares the client's namespace with a pattern, which may have a "*" anywhere. It stands for
// anything, even for what follows the namespace in an identity, as it does in Istio.
func (c *caller) isIn(value string) bool {
	if !strings.Contains(value, "*") {
		return value == c.namespace
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(value), `\*`, ".*")
	return regexp.MustCompile("^/ns/" + pattern + "/").MatchString("/ns/" + c.namespace + "/sa/" + c.account)
}

// wildcard compares a text with a pattern that may have a "*" at its beginning or its end.
func wildcard(pattern, text string) bool {
	if end, ok := strings.CutPrefix(pattern, "*"); ok {
		return strings.HasSuffix(text, end)
	}
	if begin, ok := strings.CutSuffix(pattern, "*"); ok {
		return strings.HasPrefix(text, begin)
	}
	return pattern == text
}
