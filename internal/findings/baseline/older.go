package baseline

import (
	"cmp"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/verdict"
)

// oldEntry is a finding of a version that did not record what it is about, or one part of it if its
// message lists several.
type oldEntry struct {
	level       level
	fingerprint string
	// message identifies the finding of a custom rule.
	message string
	// subject is what the message names.
	subject about.Item
	// others is set for the entry that stands for the connections that a message only counts.
	others int
}

// oldEntriesOf splits a finding by the operations, data or clients that its message lists.
func oldEntriesOf(f *verdict.Finding) (all []*oldEntry) {
	entry := oldEntry{level: levelOf(f), fingerprint: f.Fingerprint, message: about.Message(f.Message, f.Object.APIVersion)}
	for _, subject := range subjectsIn(f.Rule, f.Message) {
		one := entry
		one.subject = subject
		all = append(all, &one)
	}
	if entry.others = othersIn(f.Message); entry.others > 0 {
		all = append(all, &entry)
	}
	return all
}

// likeness is how closely a finding must resemble an older entry. An entry may fit several findings,
// and the closest has the first claim to it.
type likeness int

const (
	unmoved likeness = iota // it has the same fingerprint
	moved
	narrowed
)

// fits reports whether an item agrees with all that the entry's message names.
func (e *oldEntry) fits(item about.Item, how likeness) bool {
	for key, value := range e.subject {
		if item[key] != value && (item[key] != "" || !mayBeAbsent(key)) && (how != narrowed || !includes(e.subject, item, key)) {
			return false
		}
	}
	return true
}

// mayBeAbsent reports whether a message can name something that is not part of the finding's identity,
// such as the container in a finding on a shared Service.
func mayBeAbsent(key string) bool { return key != "open_listener_refuses" }

// names reports whether the entry's message names all of an item.
func (e *oldEntry) names(item about.Item) bool {
	for key, value := range item {
		if e.subject[key] != value {
			return false
		}
	}
	return true
}

// clientRule is the rule whose older messages count every connection that they stand for.
const clientRule = "mesh/client-cut-off"

// claim is one finding's attempt to use older entries. Nothing is used up unless it succeeds.
type claim struct {
	*Pass
	how        likeness
	entries    []*oldEntry
	uses       map[*oldEntry]int
	unverified bool
}

// matchOlder matches a finding with older entries, and returns before if none fits.
func (p *Pass) matchOlder(f *verdict.Finding, items []about.Item, how likeness, before Match) Match {
	c := claim{Pass: p, how: how, uses: map[*oldEntry]int{}}
	custom := items[0]["message"] != ""
	for _, entry := range slices.Concat(p.older[scopeOf(f)], p.older[scope{name: f.Fingerprint}]) {
		if entry.level.covers(levelOf(f)) && c.isFree(entry) && (how != unmoved || entry.fingerprint == f.Fingerprint) &&
			(!custom || entry.message == "" || entry.message == items[0]["message"]) {
			c.entries = append(c.entries, entry)
		}
	}
	if len(c.entries) == 0 {
		return before
	}
	var added []about.Item
	if f.Rule == clientRule {
		added = c.clients(items)
	} else {
		added = c.parts(items)
	}
	if len(added) == len(items) {
		return before
	}
	if len(added) > 0 {
		return Match{Added: added}
	}
	for entry, uses := range c.uses {
		p.used[entry] += uses
	}
	if c.unverified {
		p.Unverified++
	}
	return Match{Known: true}
}

func (c *claim) isFree(e *oldEntry) bool { return c.used[e]+c.uses[e] < max(e.others, 1) }

// use takes the first free entry that is wanted and fits one of the items. A message named only the
// first of a process's ports or capabilities, so an entry covers all of the items.
func (c *claim) use(items []about.Item, wanted func(*oldEntry) bool) bool {
	for _, entry := range c.entries {
		if c.isFree(entry) && wanted(entry) && slices.ContainsFunc(items, func(item about.Item) bool { return entry.fits(item, c.how) }) {
			// Several operations can replace All.
			if c.how != narrowed || entry.subject["operation"] != access.All.String() {
				c.uses[entry]++
			}
			c.unverified = c.unverified || slices.ContainsFunc(items, func(item about.Item) bool { return !entry.names(item) })
			return true
		}
	}
	return false
}

// parts returns the items that no entry covers. Each operation or kind of data needs its own entry,
// unless a message did not list them.
func (c *claim) parts(items []about.Item) (added []about.Item) {
	for _, group := range groupBy(items, listed) {
		if !c.use(group, func(e *oldEntry) bool { return listed(e.subject) != "" }) {
			added = append(added, group...)
		}
	}
	// An entry that names something goes first, so that the others remain for findings without one.
	if len(added) == len(items) && (c.use(items, func(e *oldEntry) bool { return len(e.subject) > 0 && listed(e.subject) == "" }) ||
		c.use(items, func(e *oldEntry) bool { return len(e.subject) == 0 && e.others == 0 })) {
		return nil
	}
	return added
}

// clients returns the connections that no entry covers. A message stood for all connections of its
// first client, which it may name, and counted those of the others.
func (c *claim) clients(items []about.Item) (added []about.Item) {
	groups := groupBy(items, func(item about.Item) string {
		return item[about.ClientKind] + " " + item[about.ClientNamespace] + "/" + item[about.Client]
	})
	slices.SortStableFunc(groups, func(a, b []about.Item) int { return cmp.Compare(len(b), len(a)) })
	groups = slices.DeleteFunc(groups, func(group []about.Item) bool {
		return c.use(group, func(e *oldEntry) bool { return e.subject[about.Client] != "" })
	})
	for _, group := range groups {
		if c.use(group, func(e *oldEntry) bool { return e.subject[about.Client] == "" && e.others == 0 }) {
			continue
		}
		for i := range group {
			if !c.use(group[i:i+1], func(e *oldEntry) bool { return e.others > 0 }) {
				added = append(added, group[i])
			}
		}
	}
	return added
}

func groupBy(items []about.Item, key func(about.Item) string) (all [][]about.Item) {
	groups := map[string][]about.Item{}
	for _, item := range items {
		groups[key(item)] = append(groups[key(item)], item)
	}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		all = append(all, groups[name])
	}
	return all
}
