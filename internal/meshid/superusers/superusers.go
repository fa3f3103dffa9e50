// Package superusers finds the service accounts among a Kafka cluster's super users.
package superusers

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/verdict"
)

// The outcomes of a request for one account.
const (
	Added   verdict.Code = "principal-builder/super-user"
	Already verdict.Code = "principal-builder/super-user-already"
	Skipped verdict.Code = "principal-builder/super-user-skipped"
)

// Remedy is how the brokers of an operator get a service account as a super user.
const Remedy = "run sluice inject --super-user NAMESPACE/SERVICE-ACCOUNT on the operator's resource, and apply the result"

// FirstAccount returns the first super user that a client with mesh identity can be. form and
// trustDomains are the brokers' values of identity.NameProperty and identity.TrustDomainsProperty.
// If the form has no trust domain, the account gets the first one.
func FirstAccount(users []string, form, trustDomains string) (id identity.ID, principal string, ok bool) {
	first, _, _ := strings.Cut(trustDomains, ",")
	for _, user := range users {
		id, ok := ParseName(strings.TrimPrefix(user, "User:"), form)
		id.TrustDomain = cmp.Or(id.TrustDomain, strings.TrimSpace(first))
		if ok && user == "User:"+id.Name(form) && identity.Trusts(trustDomains, id.TrustDomain) {
			return id, user, true
		}
	}
	return identity.ID{}, "", false
}

// maxIDLength is SPIFFE's limit.
const maxIDLength = 2048

// ParseName is the inverse of identity.ID.Name. The trust domain is empty if the form has none.
func ParseName(name, form string) (id identity.ID, ok bool) {
	form = strings.ReplaceAll(cmp.Or(form, "{id}"), "{id}", "spiffe://{trust-domain}/ns/{namespace}/sa/{service-account}")
	pattern, err := regexp.Compile("^" + strings.NewReplacer(
		`\{trust-domain\}`, `(?P<domain>[a-z0-9._-]+)`, `\{namespace\}`, `(?P<namespace>[a-z0-9-]+)`, `\{service-account\}`, `(?P<account>[a-z0-9.-]+)`,
	).Replace(regexp.QuoteMeta(form)) + "$")
	if err != nil || len(name) > maxIDLength {
		return id, false
	}
	match := pattern.FindStringSubmatchIndex(name)
	if match == nil {
		return id, false
	}
	part := func(group string) string { return string(pattern.ExpandString(nil, "$"+group, name, match)) }
	id = identity.ID{TrustDomain: part("domain"), Namespace: part("namespace"), Account: part("account")}
	return id, id.Namespace != "" && id.Account != ""
}
