package access

import (
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
)

// Grantee is the decision for one super user or principal with an ACL on a resource. Everybody
// stands for all other principals.
type Grantee struct {
	Principal string
	From      Addresses
	Decision
}

// Holders returns the decision and client addresses for each Grantee, allowed ones first. It
// includes the principals that brokers allow through another resource; see [Decision.Through].
// For a topic, it also includes those with an ACL on one of its partitions.
func (x *Index) Holders(need Requirement) (holders []Grantee) {
	relevant := x.alternativeACLs(need)
	for _, name := range x.names(need.Pattern) {
		for found := range x.applying(need.Resource, name) {
			relevant = append(relevant, found...)
		}
	}
	// The partitions share most of their patterns with the topic.
	seen := map[Pattern]bool{}
	for _, p := range x.partitionsIn(need) {
		for found := range x.matching(Topic, p.String()) {
			if pattern := found[0].Pattern; pattern.MeansPartition() && !seen[pattern] {
				relevant, seen[pattern] = append(relevant, found...), true
			}
		}
	}
	own := byPrincipal(relevant)
	principals := slices.Concat(slices.Collect(maps.Keys(own)), x.config.SuperUsers, []string{Everybody})
	slices.Sort(principals)
	var not []Grantee
	for _, principal := range slices.Compact(principals) {
		if holder := x.holder(principal, need, hostsOf(slices.Concat(own[principal], own[Everybody]), principal)); holder.Allowed {
			holders = append(holders, holder)
		} else {
			not = append(not, holder)
		}
	}
	return append(holders, not...)
}

// byPrincipal groups ACLs in their order, without receipts.
func byPrincipal(bindings []Binding) map[string][]Binding {
	own := map[string][]Binding{}
	for _, b := range bindings {
		if !b.IsReceipt() {
			own[b.Principal] = append(own[b.Principal], b)
		}
	}
	return own
}

func (x *Index) holder(principal string, need Requirement, hosts []string) Grantee {
	holder := Grantee{Principal: principal, Decision: x.either(Requester{Principal: principal}, need)}
	holder.From.Only, holder.From.But = aclhost.Split(hosts, func(host string) bool { return x.either(Requester{principal, host}, need).Allowed })
	if only := holder.From.Only; !holder.Allowed && only != nil {
		holder.Decision = x.either(Requester{principal, only[len(only)-1]}, need)
	}
	return holder
}

// hostsOn returns the hosts that the ACLs on a resource name for a principal.
func (x *Index) hostsOn(need Requirement, principal string) (hosts []string) {
	for _, name := range x.names(need.Pattern) {
		for found := range x.applying(need.Resource, name) {
			hosts = append(hosts, hostsOf(found, principal)...)
		}
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}
