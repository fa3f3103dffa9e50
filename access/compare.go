package access

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Change is a set of permission changes that is identical for a group of principals.
type Change struct {
	// Principals lists the group. Everybody stands for all principals that are in no other Change;
	// some of them may already have had what it gains.
	Principals []string
	From       Addresses
	// Rights is empty for principals that the change to Everybody does not affect.
	Rights []Permission
}

// Addresses is a set of client addresses: only those listed, all but those listed, or all if both
// are empty.
type Addresses struct{ Only, But []string }

// Permission is a change to the operations on a pattern. A Permission with a longer name takes
// precedence over one with a prefix of it.
type Permission struct {
	On           Pattern
	Gained, Lost Operations
	// But lists the patterns within On for which nothing changes.
	But []Pattern
}

// Compare returns the differences in effective permissions between two sets of ACLs. The result is
// exact, because the names in the ACLs represent all others: the ACLs that match a name depend only
// on whether it is one of those names, and otherwise on its longest matching prefix.
func Compare(before, after *Index) []Change {
	c := newComparison(before, after)
	alike := map[string]*Change{}
	var order []string
	for _, principal := range c.principals() {
		if principal != Everybody && c.followsWildcard(principal) {
			continue
		}
		changes := c.between(principal, principal)
		if len(changes) == 0 && principal != Everybody {
			changes = []Change{{}}
		}
		for _, change := range changes {
			key := fmt.Sprint(change.From, change.Rights)
			if alike[key] == nil {
				alike[key] = &Change{From: change.From, Rights: change.Rights}
				order = append(order, key)
			}
			alike[key].Principals = append(alike[key].Principals, principal)
		}
	}
	changes := make([]Change, len(order))
	for i, key := range order {
		changes[i] = *alike[key]
	}
	return changes
}

// comparison holds the two indexes being compared.
type comparison struct {
	before, after *Index
	// patterns maps each principal to the patterns of its ACLs in either index.
	patterns map[string][]Pattern
	hosts    map[string][]string
}

func newComparison(before, after *Index) *comparison {
	c := &comparison{before, after, map[string][]Pattern{}, map[string][]string{}}
	for _, x := range []*Index{before, after} {
		for _, b := range x.bindings {
			c.patterns[b.Principal] = append(c.patterns[b.Principal], b.Pattern)
			if b.Host != Anywhere {
				c.hosts[b.Principal] = append(c.hosts[b.Principal], b.Host)
			}
		}
	}
	return c
}

func (c *comparison) principals() []string {
	all := slices.Concat(slices.Collect(maps.Keys(c.patterns)), c.before.config.SuperUsers, c.after.config.SuperUsers, []string{Everybody})
	slices.Sort(all)
	return slices.Compact(all)
}

// between compares the permissions of principal was in the old index with those of principal is in
// the new one.
func (c *comparison) between(was, is string) (changes []Change) {
	patterns := c.patternsOf(was, is)
	hosts := slices.Concat(c.hosts[was], c.hosts[is], c.hosts[Everybody])
	slices.Sort(hosts)
	hosts = slices.Compact(hosts)
	elsewhere := c.permissions(Requester{was, ""}, Requester{is, ""}, patterns)
	apart := map[string][]Permission{}
	var but []string
	for _, host := range hosts {
		if permissions := c.permissions(Requester{was, host}, Requester{is, host}, patterns); fmt.Sprint(permissions) != fmt.Sprint(elsewhere) {
			apart[host], but = permissions, append(but, host)
		}
	}
	if len(elsewhere) > 0 {
		changes = append(changes, Change{From: Addresses{But: but}, Rights: elsewhere})
	}
	for _, host := range but {
		if len(apart[host]) > 0 {
			changes = append(changes, Change{From: Addresses{Only: []string{host}}, Rights: apart[host]})
		}
	}
	return changes
}

// followsWildcard reports whether the change to Everybody also describes a principal: it gains
// nothing more, loses the same, and ends up with everything that Everybody gains.
func (c *comparison) followsWildcard(principal string) bool {
	patterns := c.patternsOf(principal, Everybody)
	for _, host := range slices.Concat([]string{""}, c.hosts[principal], c.hosts[Everybody]) {
		for _, p := range patterns {
			gained, lost := c.at(Requester{Everybody, host}, Requester{Everybody, host}, p)
			own, ownLost := c.at(Requester{principal, host}, Requester{principal, host}, p)
			if ownLost != lost || own&^gained != 0 || gained&^c.after.Rights(Requester{principal, host}, p.Resource, p.example()) != 0 {
				return false
			}
		}
	}
	return true
}

// at returns the operations gained and lost on a pattern.
func (c *comparison) at(was, is Requester, p Pattern) (gained, lost Operations) {
	before, after := c.before.Rights(was, p.Resource, p.example()), c.after.Rights(is, p.Resource, p.example())
	return after &^ before, before &^ after
}

// patternsOf returns the patterns that can affect two principals, plus a catch-all for each
// resource type. With allow.everyone.if.no.acl.found, the ACLs of all principals are relevant.
func (c *comparison) patternsOf(was, is string) []Pattern {
	all := slices.Concat(c.patterns[was], c.patterns[is], c.patterns[Everybody])
	if c.before.config.AllowIfNone || c.after.config.AllowIfNone {
		all = slices.Concat(slices.Collect(maps.Keys(c.before.at)), slices.Collect(maps.Keys(c.after.at)))
	}
	all = slices.DeleteFunc(all, func(p Pattern) bool { return p.Resource == Cluster })
	for resource := range Resources() {
		if resource != Cluster {
			all = append(all, Pattern{Resource: resource, Name: Anything})
		}
	}
	all = append(all, Pattern{Resource: Cluster, Name: ClusterName})
	slices.SortFunc(all, Pattern.compare)
	return slices.Compact(all)
}

// level is an entry in the stack of nested patterns. item is the index of the Permission that
// describes it, or -1 if nothing changes.
type level struct {
	Pattern
	gained, lost Operations
	item         int
}

func (c *comparison) permissions(was, is Requester, patterns []Pattern) (permissions []Permission) {
	levels := []level{{item: -1}}
	for _, p := range patterns {
		for len(levels) > 1 && !levels[len(levels)-1].contains(p) {
			levels = levels[:len(levels)-1]
		}
		above := levels[len(levels)-1]
		here := level{Pattern: p, item: above.item}
		here.gained, here.lost = c.at(was, is, p)
		switch {
		case here.gained == above.gained && here.lost == above.lost:
		case here.gained|here.lost == 0:
			permissions[above.item].But = append(permissions[above.item].But, p)
			here.item = -1
		default:
			here.item = len(permissions)
			permissions = append(permissions, Permission{On: p, Gained: here.gained, Lost: here.lost})
		}
		levels = append(levels, here)
	}
	return permissions
}

// unused is a character that occurs in no resource name.
const unused = "\U0010FFFF"

// example returns a representative name that matches the pattern and no more specific one.
func (p Pattern) example() string {
	switch {
	case p.everything():
		return unused
	case p.Prefixed:
		return p.Name + unused
	default:
		return p.Name
	}
}

func (p Pattern) contains(other Pattern) bool {
	return p.Resource == other.Resource && (p.everything() || p.Prefixed && strings.HasPrefix(other.Name, p.Name))
}
