package identity

import "strings"

// ID is who the mesh says that a workload is: its service account.
type ID struct{ TrustDomain, Namespace, Account string }

func (id ID) String() string {
	return "spiffe://" + id.TrustDomain + "/ns/" + id.Namespace + "/sa/" + id.Account
}

// NameProperty is the broker's property with the form of its clients' names.
const NameProperty = "sluice.identity.principal.name"

// TrustDomainsProperty is the one with those whose clients are let in.
const TrustDomainsProperty = "sluice.identity.trust.domains"

// Name is what a broker calls it, after User:, by the value of NameProperty, which may be empty.
// The plug-in makes it as PrincipalName.java does.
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
