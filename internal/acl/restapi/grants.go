package restapi

import (
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// subjectSuffixes follow a topic's name in its subjects, under the serializers' default naming strategy.
var subjectSuffixes = []string{"-key", "-value"}

// Grants holds what Roles allow on one resource type, and on the administrative paths of its servers.
type Grants struct {
	resource    access.Resource
	byPrincipal map[string][]access.Binding
}

// concerns reports whether a permission has an effect on the servers of a resource type.
func concerns(resource access.Resource, b access.Binding) bool {
	return b.Resource == resource || b.Resource == AdminPath ||
		resource == Subject && b.Resource == access.Topic && b.Operation&including(access.Read) != 0 && (b.Deny || b.Host == access.Anywhere)
}

// NewGrants ignores the permissions that do not concern the resource type.
func NewGrants(resource access.Resource, permissions []access.Binding) *Grants {
	g := &Grants{resource, map[string][]access.Binding{}}
	for _, b := range permissions {
		g.add(b)
	}
	return g
}

func (g *Grants) add(b access.Binding) {
	if concerns(g.resource, b) {
		b.Host = access.Anywhere // a Deny for any address counts
		g.byPrincipal[b.Principal] = append(g.byPrincipal[b.Principal], b)
	}
}

// Principals returns those that the permissions name, sorted.
func (g *Grants) Principals() []string { return slices.Sorted(maps.Keys(g.byPrincipal)) }

// Own returns the permissions that name a principal.
func (g *Grants) Own(principal string) []access.Binding { return g.byPrincipal[principal] }

// Allowing returns the permission that allows one operation, or nil. It may be on a topic.
func (g *Grants) Allowing(principal string, need access.Requirement) *access.Binding {
	if CheckName(need.Pattern) != nil || need.Resource == Subject && strings.Contains(need.Name, "/") && !covered(g.withSlashes(), need.Pattern) {
		return nil
	}
	return g.names(principal, need.Resource, need.Operation).allowing(need)
}

// allowsAll reports whether a principal may perform all of the operations on every name.
func (g *Grants) allowsAll(principal string, operations access.Operations) bool {
	for one := range operations.Each() {
		if g.Allowing(principal, access.Requirement{Operation: one, Pattern: everything(g.resource)}) == nil {
			return false
		}
	}
	return true
}

// AdminPaths returns those that a principal may read or write.
func (g *Grants) AdminPaths(principal string) []access.Pattern {
	return g.names(principal, AdminPath, access.Read).whole
}

// AllowsAny reports whether a principal may perform one of the operations on at least one name.
func (g *Grants) AllowsAny(principal string, operations access.Operations) bool {
	for operation := range operations.Each() {
		if n := g.names(principal, g.resource, operation); len(n.whole)+len(n.ofTopics) > 0 {
			return true
		}
	}
	return false
}

// withSlashes returns the granted patterns that spell out a slash. No other name may have one.
func (g *Grants) withSlashes() (all []access.Pattern) {
	for _, own := range g.byPrincipal {
		for _, b := range own {
			if b.Resource == Subject && strings.Contains(b.Name, "/") {
				all = append(all, b.Pattern)
			}
		}
	}
	return all
}

// names holds those on which a principal may perform one operation.
type names struct {
	// whole counts without conditions. ofTopics has the prefixes of topics, which do not count for the
	// names in except, and for Write only with one of subjectSuffixes. Read cannot be limited in that way,
	// because a policy matches only the start or the end of a path.
	whole, ofTopics, except []access.Pattern
	// by holds the permission behind each pattern.
	by map[access.Pattern]*access.Binding
}

func covered(patterns []access.Pattern, name access.Pattern) bool {
	return slices.ContainsFunc(patterns, func(p access.Pattern) bool { return p.Covers(name) })
}

func (n *names) allowing(need access.Requirement) *access.Binding {
	candidates := n.whole
	hasSuffix := slices.ContainsFunc(subjectSuffixes, func(suffix string) bool { return strings.HasSuffix(need.Name, suffix) })
	if !covered(n.except, need.Pattern) && !slices.ContainsFunc(n.except, need.Covers) && (need.Operation == access.Read || hasSuffix) {
		candidates = slices.Concat(n.whole, n.ofTopics)
	}
	for _, p := range candidates {
		if p.Covers(need.Pattern) {
			return n.by[p]
		}
	}
	return nil
}

func (n *names) add(to *[]access.Pattern, p access.Pattern, by *access.Binding) {
	if CheckName(p) != nil {
		return
	}
	if *to = append(*to, p); n.by[p] == nil {
		n.by[p] = by
	}
}

func (g *Grants) names(principal string, resource access.Resource, operation access.Operations) *names {
	n := &names{by: map[access.Pattern]*access.Binding{}}
	var topics []access.Binding
	for _, b := range slices.Concat(g.byPrincipal[principal], g.byPrincipal[access.Everybody]) {
		switch {
		case b.Operation&including(operation) == 0:
		case b.Resource == resource:
			n.add(&n.whole, b.Pattern, &b)
		case b.Resource == access.Topic && resource == Subject && operation != access.Delete:
			topics = append(topics, b)
		}
	}
	if len(topics) > 0 {
		n.imply(principal, operation, access.New(topics, access.Config{}).WithPartitionACLs())
	}
	return n
}

// imply adds the subjects of the topics that a principal may use.
func (n *names) imply(principal string, operation access.Operations, topics *access.Index) {
	allowing := func(name string) *access.Binding {
		for one := range (operation | access.Write).Each() {
			if decision := topics.Decide(access.Requester{Principal: principal}, one, access.Topic, name); decision.Allowed {
				return decision.By
			}
		}
		return nil
	}
	decide := func(topic string, by *access.Binding) {
		to := &n.whole
		if by == nil {
			to = &n.except
		}
		for _, suffix := range subjectSuffixes {
			n.add(to, access.Pattern{Resource: Subject, Name: topic + suffix}, by)
		}
	}
	for _, b := range topics.Bindings() {
		subjects := access.Pattern{Resource: Subject, Name: b.Name, Prefixed: b.Prefixed}
		switch partition, isPartition := b.Partition(); {
		case isPartition: // a new schema would affect the other partitions too
			if by := allowing(b.Name); by != nil && operation == access.Read {
				decide(partition.Topic, by)
			}
			continue
		case !b.Prefixed && b.Name != access.Anything:
			decide(b.Name, allowing(b.Name))
			continue
		case allowing(strings.TrimPrefix(b.Name, access.Anything)+"\x00") == nil: // a name that no longer prefix matches
			n.add(&n.except, subjects, nil)
		case !b.Deny:
			n.add(&n.ofTopics, subjects, &b)
		}
		if topic := shorterTopic(b.Name); topic != "" {
			decide(topic, allowing(topic))
		}
	}
}

// shorterTopic returns the topic that lacks a prefix although one of its subjects has it, or "". For the
// prefix shop-, that is shop.
func shorterTopic(prefix string) string {
	at := strings.LastIndexByte(prefix, '-')
	if at > 0 && slices.ContainsFunc(subjectSuffixes, func(suffix string) bool { return strings.HasPrefix(suffix, prefix[at:]) }) {
		return prefix[:at]
	}
	return ""
}
