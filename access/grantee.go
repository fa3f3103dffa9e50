package access

import "slices"

// Grantee is the decision for one super user or principal with an ACL on a resource. Everybody
// stands for all other principals.
type Grantee struct {
	Principal string
	From      Addresses
	Decision
}

// Holders returns the decision and client addresses for each Grantee, allowed ones first.
func (x *Index) Holders(need Requirement) (holders []Grantee) {
	principals := append(slices.Clone(x.config.SuperUsers), Everybody)
	for found := range x.matching(need.Resource, need.example()) {
		for i := range found {
			principals = append(principals, found[i].Principal)
		}
	}
	slices.Sort(principals)
	var not []Grantee
	for _, principal := range slices.Compact(principals) {
		if holder := x.holder(principal, need); holder.Allowed {
			holders = append(holders, holder)
		} else {
			not = append(not, holder)
		}
	}
	return append(holders, not...)
}

func (x *Index) holder(principal string, need Requirement) Grantee {
	holder := Grantee{Principal: principal, Decision: x.Answer(Requester{Principal: principal}, need)}
	var others []string
	var hostDecision Decision
	for _, host := range x.hostsOn(need, principal) {
		if decision := x.Answer(Requester{principal, host}, need); decision.Allowed != holder.Allowed {
			others, hostDecision = append(others, host), decision
		}
	}
	switch {
	case holder.Allowed:
		holder.From.But = others
	case others != nil:
		holder.From.Only, holder.Decision = others, hostDecision
	}
	return holder
}

// hostsOn returns the hosts that the ACLs on a resource name for a principal.
func (x *Index) hostsOn(need Requirement, principal string) (hosts []string) {
	for _, name := range x.names(need.Pattern) {
		for found := range x.matching(need.Resource, name) {
			for i := range found {
				if b := &found[i]; b.Host != Anywhere && (b.Principal == principal || b.Principal == Everybody) {
					hosts = append(hosts, b.Host)
				}
			}
		}
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}
