package access

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Change is what some principals may do more, or less, than before: all of them the same.
type Change struct {
	// Principals has Everybody for all who are in no Change themselves. Some of them may have had
	// before what everybody gains.
	Principals []string
	From       Addresses
	// Rights are empty for those who are not concerned by what changes for everybody.
	Rights []Permission
}

// Addresses are those from which clients come: only some, all but some, or, with neither, all.
type Addresses struct{ Only, But []string }

// Permission is what changes with resources. A Right with a longer name counts more than one with the
// beginning of it.
type Permission struct {
	On           Pattern
	Gained, Lost Operations
	// But are those of the pattern with which nothing changes.
	But []Pattern
}

// Compare says whose rights differ between two clusters, and how. It is exact, since the names
// that ACLs have stand for all others: which ACLs match a name depends on whether it is one
// of theirs, and else on the longest prefix that it begins with.
func Compare(before, after *Index) []Change {
	c := newComparison(before, after)
	alike := map[string]*Change{}
	var order []string
	for _, principal := range c.principals() {
		if principal != Everybody && c.isAnybody(principal) {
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

// comparison is of two clusters, or of one before and after a change.
type comparison struct {
	before, after *Index
	// patterns are those that ACLs of a principal have, in either.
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

// between compares what one principal might do before with what another one, or he, may do after.
func (c *comparison) between(was, is string) (changes []Change) {
	patterns := c.patternsOf(was, is)
	hosts := slices.Concat(c.hosts[was], c.hosts[is], c.hosts[Everybody])
	slices.Sort(hosts)
	hosts = slices.Compact(hosts)
	elsewhere := c.rights(Requester{was, ""}, Requester{is, ""}, patterns)
	apart := map[string][]Permission{}
	var but []string
	for _, host := range hosts {
		if rights := c.rights(Requester{was, host}, Requester{is, host}, patterns); fmt.Sprint(rights) != fmt.Sprint(elsewhere) {
			apart[host], but = rights, append(but, host)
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

// isAnybody reports whether what is said of everybody is true of a principal, too: he gains no more
// and loses the same, and has in the end what everybody gains.
func (c *comparison) isAnybody(principal string) bool {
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

// at returns what changes with the resources of a pattern.
func (c *comparison) at(was, is Requester, p Pattern) (gained, lost Operations) {
	before, after := c.before.Rights(was, p.Resource, p.example()), c.after.Rights(is, p.Resource, p.example())
	return after &^ before, before &^ after
}

// patternsOf are those of the ACLs that decide about two principals, and what there is beside them.
// Where a resource without ACLs is open, the ACLs of everybody decide.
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

// level is a pattern among those that it is a part of, with what changes there and the item of the
// result that says so; -1 if nothing changes.
type level struct {
	Pattern
	gained, lost Operations
	item         int
}

func (c *comparison) rights(was, is Requester, patterns []Pattern) (rights []Permission) {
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
			rights[above.item].But = append(rights[above.item].But, p)
			here.item = -1
		default:
			here.item = len(rights)
			rights = append(rights, Permission{On: p, Gained: here.gained, Lost: here.lost})
		}
		levels = append(levels, here)
	}
	return rights
}

// unused is a letter that no name has.
const unused = "\U0010FFFF"

// example is a name that stands for those which the pattern matches and no longer one does.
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
