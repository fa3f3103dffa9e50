package identity

import (
	"regexp"
	"strings"
	"sync"
)

// ID is the mesh identity of a workload, which is based on its service account.
type ID struct{ TrustDomain, Namespace, Account string }

func (id ID) String() string {
	return "spiffe://" + id.TrustDomain + "/ns/" + id.Namespace + "/sa/" + id.Account
}

// NameProperty is the broker property that holds the template for principal names.
const NameProperty = "sluice.identity.principal.name"

// TrustDomainsProperty is the broker property that lists the accepted trust domains.
const TrustDomainsProperty = "sluice.identity.trust.domains"

// Name returns the principal name, without the "User:" prefix, for a value of NameProperty. An
// empty template yields the SPIFFE ID. It mirrors PrincipalName.java in the plugin.
func (id ID) Name(form string) string {
	if form == "" {
		return id.String()
	}
	return strings.NewReplacer("{id}", id.String(), "{trust-domain}", id.TrustDomain, "{namespace}", id.Namespace,
		"{service-account}", id.Account).Replace(form)
}

// EngineFactoryProperty is the listener property that selects the plugin's SSL engine.
const EngineFactoryProperty = "ssl.engine.factory.class"

// Trusts reports whether a value of TrustDomainsProperty lists a trust domain.
func Trusts(domains, domain string) bool {
	for each := range strings.SplitSeq(domains, ",") {
		if strings.TrimSpace(each) == domain {
			return true
		}
	}
	return false
}

// AccountPattern matches NAMESPACE/SERVICE-ACCOUNT. The plugin accepts everything that it matches.
const AccountPattern = `^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?/[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$`

var accountRegexp = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(AccountPattern) })

// IsAccount reports whether text matches AccountPattern.
func IsAccount(text string) bool { return accountRegexp().MatchString(text) }
