package access

import (
	"cmp"
	"slices"
	"strings"
)

// Requirement is an operation that a client needs on all resources that match a pattern.
type Requirement struct {
	Operation Operations
	Pattern
}

func (n Requirement) String() string { return n.Operation.String() + " " + n.Pattern.String() }

// needed returns one Requirement for each operation on each pattern.
func needed(operations Operations, on ...Pattern) (needs []Requirement) {
	for _, pattern := range on {
		for operation := range operations.Each() {
			needs = append(needs, Requirement{operation, pattern})
		}
	}
	return needs
}

// literals returns a literal pattern for each name.
func literals(resource Resource, names ...string) (patterns []Pattern) {
	for _, name := range names {
		patterns = append(patterns, Pattern{Resource: resource, Name: name})
	}
	return patterns
}

// names returns a set of names that represents all resources matching a pattern.
func (x *Index) names(p Pattern) []string {
	names := []string{p.example()}
	if !p.Prefixed && !p.everything() {
		return names
	}
	for i := range x.bindings {
		if other := x.bindings[i].Pattern; p.contains(other) && !other.MeansPartition() {
			names = append(names, other.example())
		}
	}
	return slices.Compact(names)
}

// Answer decides a requirement. For a pattern that matches several resources, it returns the first
// denial, if there is one. A request can take several such decisions; see [Index.Checks].
func (x *Index) Answer(requester Requester, need Requirement) Decision {
	var first Decision
	for i, name := range x.names(need.Pattern) {
		decision := x.Decide(requester, need.Operation, need.Resource, name)
		if !decision.Allowed {
			return decision
		}
		if i == 0 {
			first = decision
		}
	}
	return first
}

// Somewhere returns the operations that a principal may perform on at least one matching resource
// from at least one address.
func (x *Index) Somewhere(principal string, p Pattern) (some Operations) {
	need := Requirement{Pattern: p}
	for _, host := range append(x.hostsOn(need, principal), "") {
		for _, name := range x.names(p) {
			some |= x.Rights(Requester{principal, host}, p.Resource, name)
		}
	}
	return some
}

// Void returns the ACL that makes the Allow ACL b ineffective or redundant, or nil. That ACL either
// denies the operation, or allows it on more resources or from more addresses. implied is true if
// it allows a different operation that implies this one.
func (x *Index) Void(b Binding) (by *Binding, implied bool) {
	host := strings.TrimPrefix(b.Host, Anywhere)
	var same, other *Binding
	candidates := x.matching(b.Resource, b.example())
	if p, ok := b.PartitionGrant(); ok {
		if deny := x.denyOn(b.Principal, b.Operation, p); deny != nil {
			return deny, false
		}
		candidates = slices.Values(slices.AppendSeq([][]Binding{x.at[b.Pattern]}, x.matching(Topic, p.Topic)))
	}
	for found := range candidates {
		for one := range forRequester(found, b.Principal, host) {
			switch {
			case one.effectiveOperations()&b.Operation == 0 || *one == b:
			case one.Deny:
				return one, false
			case one.Operation == All || one.Operation == b.Operation:
				same = cmp.Or(same, one)
			case one.Pattern != b.Pattern:
				other = cmp.Or(other, one)
			}
		}
	}
	return cmp.Or(same, other), same == nil && other != nil
}

// May reports whether a requester meets all requirements.
func (x *Index) May(requester Requester, needs []Requirement) bool {
	return !slices.ContainsFunc(needs, func(need Requirement) bool { return !x.Answer(requester, need).Allowed })
}

// Elsewhere returns a client address for which the result differs from the default, or "" if there
// is none.
func (x *Index) Elsewhere(principal string, needs []Requirement) string {
	usual := x.May(Requester{Principal: principal}, needs)
	for _, need := range needs {
		for _, host := range x.hostsOn(need, principal) {
			if x.May(Requester{principal, host}, needs) != usual {
				return host
			}
		}
	}
	return ""
}

// Remedy returns the Allow ACLs to add and the Deny ACLs to remove so that a requester meets the
// requirements.
func (x *Index) Remedy(requester Requester, needs []Requirement) (add, remove []Binding) {
	// Under allow.everyone.if.no.acl.found, an added ACL can close the resource of an earlier
	// requirement, so each step starts again from the first.
	for i := 0; i < len(needs); i++ {
		decision := x.Answer(requester, needs[i])
		missing := Binding{needs[i].Pattern, requester.Principal, Anywhere, needs[i].Operation, false}
		switch {
		case decision.Allowed:
			continue
		case decision.By != nil:
			denies := *decision.By
			remove = append(remove, denies)
			x = x.with(slices.DeleteFunc(slices.Clone(x.bindings), func(b Binding) bool { return b == denies }))
		case slices.Contains(x.at[missing.Pattern], missing):
			continue // the wildcard does not match names that start with *
		default:
			add = append(add, missing)
			x = x.with(append(slices.Clone(x.bindings), missing))
		}
		i = -1
	}
	return add, remove
}
