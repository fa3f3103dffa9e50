package restapi

import (
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/strs"
)

// byMark compiles CurrentFormat. The rule of a principal denies a request unless one of its marks is listed.
type byMark struct {
	*API
	grants *Grants
}

// table holds the values that allow a request, by mark.
type table map[string][]string

func (t table) conditions() (all []condition) {
	for _, mark := range slices.Sorted(maps.Keys(t)) {
		all = append(all, condition{Key: keyOf(mark), NotValues: sorted(t[mark])})
	}
	return all
}

// valueOf returns the value of a condition that matches the names of a pattern.
func valueOf(p access.Pattern) string {
	value := "/" + escape(p.Name)
	if p.Resource == AdminPath {
		value = "/" + strings.TrimPrefix(p.Name, "/")
	}
	if p.Prefixed {
		value += "*"
	}
	return value
}

// listed maps patterns to the verbs under which a table has them.
type listed map[access.Pattern]access.Operations

// covers reports whether another entry makes one for an operation unnecessary.
func (l listed) covers(p access.Pattern, operation access.Operations) bool {
	verbs := l[p] &^ operation
	if p != everything(p.Resource) {
		verbs |= l[everything(p.Resource)]
	}
	for length := range len(p.Name) {
		if prefix := (access.Pattern{Resource: p.Resource, Name: p.Name[:length+1], Prefixed: true}); prefix != p {
			verbs |= l[prefix]
		}
	}
	return verbs&including(operation) != 0
}

// addWhole adds the names on which a principal has an operation without conditions.
func (c *byMark) addWhole(t table, principal string, resource access.Resource) {
	all := listed{}
	for operation := range resource.Operations().Each() {
		for _, p := range c.grants.names(principal, resource, operation).whole {
			all[p] |= operation
		}
	}
	for p, operations := range all {
		for operation := range operations.Each() {
			mark, value := verbOf(operation), valueOf(p)
			switch topic, ok := topicOf(p.Name); {
			case all.covers(p, operation):
				continue
			case resource == AdminPath:
				mark += pathSuffix
			case ok && !p.Prefixed && !slices.ContainsFunc(subjectSuffixes, func(suffix string) bool {
				return all[access.Pattern{Resource: resource, Name: topic + suffix}]&operation == 0
			}):
				mark, value = mark+topicSuffix, "/"+escape(topic)
			}
			t[mark] = append(t[mark], value)
		}
	}
}

func (c *byMark) own(principal string) []Rule {
	t := table{}
	c.addWhole(t, principal, c.Resource())
	whole := t.conditions()
	var except []string
	for operation, mark := range map[access.Operations]string{access.Read: verbOf(access.Read), access.Write: verbOf(access.Write) + topicSuffix} {
		n := c.grants.names(principal, c.Resource(), operation)
		for _, p := range n.ofTopics {
			t[mark] = append(t[mark], valueOf(p))
		}
		for _, p := range n.except {
			if covered(n.ofTopics, p) || slices.ContainsFunc(n.ofTopics, p.Covers) {
				except = append(except, verbOf(operation)+valueOf(p))
			}
		}
	}
	for _, r := range routes[c.Resource()] {
		if r.on == anyName && c.grants.AllowsAny(principal, r.needs) || r.on == allNames && c.grants.allowsAll(principal, r.needs) {
			t[requestMark] = append(t[requestMark], r.word())
		}
	}
	c.addWhole(t, principal, AdminPath)
	rules := []Rule{c.when(source{}, t.conditions()...)}
	if len(except) > 0 {
		rules = append(rules, c.when(source{}, append(whole, condition{Key: keyOf(requestMark), Values: sorted(except)})...))
	}
	return rules
}

func (c *byMark) shared(clients source) []Rule {
	return []Rule{c.when(clients, condition{Key: keyOf(slashMark), Values: []string{"/*"}, NotValues: sorted(strs.Of(c.grants.withSlashes(), valueOf))})}
}

func (c *byMark) when(clients source, conditions ...condition) Rule {
	r := c.rule(clients, operation{})
	r.When = conditions
	return r
}
