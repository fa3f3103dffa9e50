package access

import (
	"cmp"
	"slices"
	"strings"
)

// Requirement is an operation that somebody wants to do with all that a pattern speaks of.
type Requirement struct {
	Operation Operations
	Pattern
}

func (n Requirement) String() string { return n.Operation.String() + " " + n.Pattern.String() }

// needed is one Need for each operation on each pattern.
func needed(operations Operations, on ...Pattern) (needs []Requirement) {
	for _, pattern := range on {
		for operation := range operations.Each() {
			needs = append(needs, Requirement{operation, pattern})
		}
	}
	return needs
}

// called are the resources of these names.
func called(resource Resource, names ...string) (patterns []Pattern) {
	for _, name := range names {
		patterns = append(patterns, Pattern{Resource: resource, Name: name})
	}
	return patterns
}

// names are those that stand for all of which a pattern speaks.
func (x *Index) names(p Pattern) []string {
	names := []string{p.example()}
	if !p.Prefixed && !p.everything() {
		return names
	}
	for i := range x.bindings {
		if other := x.bindings[i].Pattern; p.contains(other) {
			names = append(names, other.example())
		}
	}
	return slices.Compact(names)
}

// Answer says whether somebody may do what he needs. Of several names it is the answer about the
// first with which he may not.
func (x *Index) Answer(who Requester, need Requirement) Decision {
	var first Decision
	for i, name := range x.names(need.Pattern) {
		decision := x.Decide(who, need.Operation, need.Resource, name)
		if !decision.Allowed {
			return decision
		}
		if i == 0 {
			first = decision
		}
	}
	return first
}

// Somewhere are the operations that somebody may do with at least one resource of a pattern, from at
// least one address.
func (x *Index) Somewhere(principal string, p Pattern) (some Operations) {
	need := Requirement{Pattern: p}
	for _, host := range append(x.hostsOn(need, principal), "") {
		for _, name := range x.names(p) {
			some |= x.Rights(Requester{principal, host}, p.Resource, name)
		}
	}
	return some
}

// Void returns the ACL that leaves one that allows something without effect: because it denies that, or
// allows it with more resources or from more addresses. nil if there is none. implied says that it
// allows another operation, which brings this one.
func (x *Index) Void(b Binding) (by *Binding, implied bool) {
	host := strings.TrimPrefix(b.Host, Anywhere)
	var same, other *Binding
	for found := range x.matching(b.Resource, b.example()) {
		for one := range about(found, b.Principal, host) {
			switch {
			case one.speaksOf()&b.Operation == 0 || *one == b:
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

// May reports whether somebody may do all of that.
func (x *Index) May(who Requester, needs []Requirement) bool {
	return !slices.ContainsFunc(needs, func(need Requirement) bool { return !x.Answer(who, need).Allowed })
}

// Elsewhere is an address from which the answer is another one than from most; empty if there is
// none.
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

// Remedy returns the ACLs that have to be added, and those that deny and have to go, so that
// somebody may do what he needs.
func (x *Index) Remedy(who Requester, needs []Requirement) (add, remove []Binding) {
	for _, need := range needs {
		for {
			decision := x.Answer(who, need)
			if decision.Allowed {
				break
			}
			if decision.By != nil {
				denies := *decision.By
				remove = append(remove, denies)
				x = New(slices.DeleteFunc(slices.Clone(x.bindings), func(b Binding) bool { return b == denies }), x.config)
				continue
			}
			missing := Binding{need.Pattern, who.Principal, Anywhere, need.Operation, false}
			add = append(add, missing)
			x = New(append(slices.Clone(x.bindings), missing), x.config)
		}
	}
	return add, remove
}
