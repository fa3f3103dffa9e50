package access

import (
	"maps"
	"slices"
	"sort"

	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
)

// comparison selects the patterns on which to compare two indexes. A principal differs from
// Everybody only within the patterns of its own ACLs, so the work for each principal does not depend
// on the ACLs of the others.
type comparison struct {
	before, after *Index
	// was and is hold the ACLs of each principal in the two indexes.
	was, is map[string][]Binding
	// commonHosts lists the hosts in the ACLs of Everybody.
	commonHosts []string
	// borders lists the patterns at which something begins that applies to all principals: an ACL of
	// Everybody, or the end of allow.everyone.if.no.acl.found. moved lists those borders in which, or
	// directly around which, that differs between the indexes. Both are sorted.
	borders, moved []Pattern
	// everybody is the change to Everybody, and common lists its sorted patterns.
	everybody []Change
	common    []Pattern
}

func newComparison(before, after *Index) *comparison {
	c := &comparison{before: before, after: after, was: byPrincipal(before.bindings), is: byPrincipal(after.bindings)}
	c.commonHosts = hostsOf(slices.Concat(c.was[Everybody], c.is[Everybody]), Everybody)
	c.findBorders()
	c.everybody = c.byHost(Everybody, Everybody, c.moved, false)
	for _, change := range c.everybody {
		for _, right := range change.Rights {
			c.common = append(append(c.common, right.On), right.But...)
		}
	}
	c.common = sorted(c.common)
	return c
}

// border is an entry in the stack of nested borders.
type border struct {
	Pattern
	// open is true, for the old and the new index, if allow.everyone.if.no.acl.found applies.
	open [2]bool
	// edited is true if an ACL of Everybody on or around the pattern differs.
	edited bool
}

func (b border) differs() bool { return b.edited || b.open[0] != b.open[1] }

func (c *comparison) openAt(p Pattern) [2]bool {
	return [2]bool{c.before.isOpen(p.Resource, p.example()), c.after.isOpen(p.Resource, p.example())}
}

func (c *comparison) findBorders() {
	named := sorted(roots(), reach(c.was[Everybody]), reach(c.is[Everybody]))
	edited := sorted(reach(difference(c.was[Everybody], c.is[Everybody])))
	if open := c.openAt(theCluster); open[0] != open[1] {
		edited = sorted(edited, literals(Topic, Anything))
	}
	if c.before.partitionACLs != c.after.partitionACLs {
		edited = sorted(edited, slices.DeleteFunc(slices.Clone(named), func(p Pattern) bool { return !p.MeansPartition() }))
	}
	candidates := named
	if c.before.config.AllowIfNone || c.after.config.AllowIfNone {
		candidates = sorted(named, reach(c.before.bindings), reach(c.after.bindings))
	}
	stack := []border{{}}
	for _, p := range candidates {
		for len(stack) > 1 && !stack[len(stack)-1].contains(p) {
			stack = stack[:len(stack)-1]
		}
		above := stack[len(stack)-1]
		here := border{p, c.openAt(p), above.edited || has(edited, p)}
		if here.open == above.open && !has(named, p) {
			continue
		}
		if c.borders = append(c.borders, p); here.differs() || above.differs() {
			c.moved = append(c.moved, p)
		}
		stack = append(stack, here)
	}
}

func (c *comparison) principals() []string {
	all := slices.Concat(slices.Collect(maps.Keys(c.was)), slices.Collect(maps.Keys(c.is)), c.before.config.SuperUsers, c.after.config.SuperUsers, []string{Everybody})
	slices.Sort(all)
	return slices.Compact(all)
}

// hostsOf returns the sorted hosts that can affect two principals.
func (c *comparison) hostsOf(was, is string) []string {
	hosts := slices.Concat(hostsOf(c.was[was], was), hostsOf(c.is[is], is), c.commonHosts)
	return aclhost.Representatives(hosts)
}

// patternsOf returns the sorted patterns on which the change from was to is can differ from the
// change to Everybody.
func (c *comparison) patternsOf(was, is string) []Pattern {
	own := sorted(reach(c.was[was]), reach(c.is[is]))
	edited := own
	if was == is {
		edited = sorted(reach(difference(c.was[was], c.is[is])))
	}
	if before, after := c.before.isSuperUser(was), c.after.isSuperUser(is); before || after {
		if own = sorted(own, roots()); before != after {
			edited = own
		}
	}
	return sorted(own, within(c.moved, own), within(c.borders, edited))
}

// changesForEverybody reports whether the change to Everybody may concern a name that p matches.
func (c *comparison) changesForEverybody(p Pattern) bool {
	return len(within(c.common, []Pattern{p})) > 0 || slices.ContainsFunc(append([]string{""}, c.commonHosts...), func(host string) bool {
		gained, lost := c.at(Requester{Everybody, host}, Requester{Everybody, host}, p)
		return gained|lost != 0
	})
}

// roots returns the pattern that matches everything, for each resource type.
func roots() (all []Pattern) {
	for resource := range Resources() {
		if resource != Cluster {
			all = append(all, Pattern{Resource: resource, Name: Anything})
		}
	}
	return append(all, theCluster)
}

// reach returns the patterns on which ACLs have an effect.
func reach(bindings []Binding) (patterns []Pattern) {
	for _, b := range bindings {
		switch {
		case b.MeansPartition():
			patterns = append(patterns, partitionReach(b.Pattern)...)
		case b.Resource != Cluster:
			patterns = append(patterns, b.Pattern)
		case b.effectiveOperations()&clusterWide != 0:
			patterns = append(patterns, theCluster, Pattern{Resource: Topic, Name: Anything})
		default:
			patterns = append(patterns, theCluster)
		}
	}
	return patterns
}

// difference returns the ACLs that are in only one of two sorted lists.
func difference(a, b []Binding) (only []Binding) {
	for len(a) > 0 && len(b) > 0 {
		switch order := a[0].Compare(b[0]); {
		case order < 0:
			only, a = append(only, a[0]), a[1:]
		case order > 0:
			only, b = append(only, b[0]), b[1:]
		default:
			a, b = a[1:], b[1:]
		}
	}
	return slices.Concat(only, a, b)
}

// sorted returns the sorted union of lists.
func sorted(lists ...[]Pattern) []Pattern {
	all := slices.Concat(lists...)
	slices.SortFunc(all, Pattern.compare)
	return slices.Compact(all)
}

func has(patterns []Pattern, p Pattern) bool {
	_, found := slices.BinarySearchFunc(patterns, p, Pattern.compare)
	return found
}

// within returns the patterns that one of outer contains. Both lists are sorted, so the patterns
// that one contains directly follow it.
func within(patterns, outer []Pattern) (inner []Pattern) {
	for _, p := range outer {
		from, found := slices.BinarySearchFunc(patterns, p, Pattern.compare)
		if found {
			from++
		}
		patterns = patterns[from:]
		count := sort.Search(len(patterns), func(i int) bool { return !p.contains(patterns[i]) })
		inner, patterns = append(inner, patterns[:count]...), patterns[count:]
	}
	return inner
}
