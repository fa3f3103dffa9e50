package access

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
)

// Change is a set of permission changes that is identical for a group of principals.
type Change struct {
	// Principals lists the group. Everybody stands for all principals that are in no other Change;
	// some of them may already have had what it gains.
	Principals []string
	From       Addresses
	// Rights is empty for principals that the change to Everybody does not affect.
	Rights []Permission
	// Inherits is true if the change to Everybody applies to the names that nothing in Rights matches.
	// Compare sets it only if that change is too long to repeat for each principal. Rights may then
	// have entries that neither gain nor lose.
	Inherits bool
}

// Addresses is a set of client addresses and ranges: those in Only, or all if it is empty, except those in
// But. If both lists match an address, the narrower entry counts.
type Addresses struct{ Only, But []string }

// Permission is a change to the operations on a pattern. A Permission with a longer name takes
// precedence over one with a prefix of it, and one on a partition over that on its topic.
type Permission struct {
	On           Pattern
	Gained, Lost Operations
	// But lists the patterns within On for which nothing changes.
	But []Pattern
	// Deletes limits the Delete in Gained or Lost. It is empty if that covers both kinds.
	Deletes Deletion
}

// Deletion is one of the two things that Delete on a topic allows. Delete on the cluster allows only
// the first.
type Deletion string

// The kinds of Deletion, for the DeleteTopics and DeleteRecords requests.
const (
	DeletesTopic   Deletion = "topic"
	DeletesRecords Deletion = "records"
)

// deleteTopic stands for DeletesTopic during a comparison, where Delete stands for DeletesRecords.
// No operation of Kafka has this bit.
const deleteTopic Operations = 1

// maxRepeated is the number of patterns in the change to Everybody up to which each Change repeats
// it. Without a limit, the result would grow with principals times ACLs.
const maxRepeated = 20

// Compare returns the differences in effective permissions between two sets of ACLs, including the
// topics that Create and Delete on the cluster cover. Receipts are no principals. The result is
// exact, because the names in the ACLs represent all others: the ACLs that match a name depend only
// on whether it is one of those names, and otherwise on its longest matching prefix.
func Compare(before, after *Index) []Change { return compare(before, after, maxRepeated) }

func compare(before, after *Index, repeated int) []Change {
	c := newComparison(before, after)
	alike := map[string]*Change{}
	var order []string
	for _, principal := range c.principals() {
		for _, change := range c.changesOf(principal, len(c.common) > repeated) {
			key := fmt.Sprint(change.From, change.Rights, change.Inherits)
			if alike[key] == nil {
				alike[key] = &change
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

// changesOf returns the changes to list for a principal: none if those of Everybody describe it.
func (c *comparison) changesOf(principal string, inherits bool) []Change {
	if principal == Everybody {
		return slices.Clone(c.everybody)
	}
	own := c.patternsOf(principal, principal)
	if c.followsWildcard(principal, own) {
		return nil
	}
	if inherits {
		return c.byHost(principal, principal, own, true)
	}
	if changes := c.byHost(principal, principal, sorted(own, c.common), false); len(changes) > 0 {
		return changes
	}
	return []Change{{}}
}

// between compares the permissions of principal was in the old index with those of principal is in
// the new one.
func (c *comparison) between(was, is string) []Change {
	return c.byHost(was, is, sorted(c.patternsOf(was, is), c.common), false)
}

// byHost compares permissions on sorted patterns, from each address that makes a difference.
func (c *comparison) byHost(was, is string, patterns []Pattern, inherits bool) (changes []Change) {
	hosts := c.hostsOf(was, is)
	from := map[string][]Permission{}
	for _, host := range append([]string{""}, hosts...) {
		from[host] = c.permissions(Requester{was, host}, Requester{is, host}, patterns, inherits)
	}
	hosts = aclhost.Exceptions(hosts, func(a, b string) bool { return slices.EqualFunc(from[a], from[b], Permission.equal) })
	but := map[string][]string{}
	for _, host := range hosts {
		around := aclhost.Around(host, hosts)
		but[around] = append(but[around], host)
	}
	if len(from[""]) > 0 || inherits {
		changes = append(changes, Change{From: Addresses{But: but[""]}, Rights: from[""], Inherits: inherits})
	}
	for _, host := range hosts {
		if len(from[host]) > 0 || inherits {
			changes = append(changes, Change{From: Addresses{Only: []string{host}, But: but[host]}, Rights: from[host], Inherits: inherits})
		}
	}
	return changes
}

func (p Permission) equal(other Permission) bool {
	return p.On == other.On && p.Gained == other.Gained && p.Lost == other.Lost && p.Deletes == other.Deletes && slices.Equal(p.But, other.But)
}

// followsWildcard reports whether the change to Everybody also describes a principal: it gains
// nothing more, loses the same, and ends up with everything that Everybody gains.
func (c *comparison) followsWildcard(principal string, patterns []Pattern) bool {
	for _, host := range append(c.hostsOf(principal, principal), "") {
		for _, p := range patterns {
			gained, lost := c.at(Requester{Everybody, host}, Requester{Everybody, host}, p)
			own, ownLost := c.at(Requester{principal, host}, Requester{principal, host}, p)
			if ownLost != lost || own&^gained != 0 || gained&^c.after.effective(Requester{principal, host}, p) != 0 {
				return false
			}
		}
	}
	return true
}

// at returns the operations gained and lost on a pattern.
func (c *comparison) at(was, is Requester, p Pattern) (gained, lost Operations) {
	before, after := c.before.effective(was, p), c.after.effective(is, p)
	return after &^ before, before &^ after
}

// effective returns the operations on the example of a pattern, with those that the cluster gives.
func (x *Index) effective(requester Requester, p Pattern) Operations {
	rights := x.Rights(requester, p.Resource, p.example())
	if p.Resource != Topic {
		return rights
	}
	both := rights | x.granted(requester, Cluster, ClusterName)
	if both&Delete != 0 {
		rights |= deleteTopic
	}
	return rights | both&Create
}

// level is an entry in the stack of nested patterns. item is the index of the Permission that
// describes it, or -1 if nothing changes.
type level struct {
	Pattern
	gained, lost Operations
	item         int
}

func (c *comparison) permissions(was, is Requester, patterns []Pattern, inherits bool) (permissions []Permission) {
	levels := []level{{item: -1}}
	for _, p := range patterns {
		for len(levels) > 1 && !levels[len(levels)-1].contains(p) {
			levels = levels[:len(levels)-1]
		}
		above := levels[len(levels)-1]
		here := level{Pattern: p, item: above.item}
		here.gained, here.lost = c.at(was, is, p)
		if p.MeansPartition() { // the other operations only exist for the whole topic
			here.gained, here.lost = here.gained&PartitionOperations, here.lost&PartitionOperations
			above.gained, above.lost = above.gained&PartitionOperations, above.lost&PartitionOperations
		}
		switch {
		case inherits && len(levels) == 1 && c.changesForEverybody(p):
			here.item = len(permissions)
			permissions = append(permissions, here.permission())
		case here.gained == above.gained && here.lost == above.lost:
		case here.gained|here.lost == 0:
			permissions[above.item].But = append(permissions[above.item].But, p)
			here.item = -1
		default:
			here.item = len(permissions)
			permissions = append(permissions, here.permission())
		}
		levels = append(levels, here)
	}
	return permissions
}

func (l level) permission() Permission {
	public := func(operations Operations) Operations {
		if operations&deleteTopic != 0 {
			return operations&^deleteTopic | Delete
		}
		return operations
	}
	p := Permission{On: l.Pattern, Gained: public(l.gained), Lost: public(l.lost)}
	// A principal that may delete records may delete the topic, so the two never change in opposite
	// directions.
	switch changed := (l.gained | l.lost) & (Delete | deleteTopic); {
	case changed == deleteTopic:
		p.Deletes = DeletesTopic
	case changed == Delete && l.Resource == Topic:
		p.Deletes = DeletesRecords
	}
	return p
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
	switch {
	case p.Resource != other.Resource:
		return false
	case p.everything():
		return true
	case !strings.HasPrefix(other.Name, p.Name):
		return false
	case p.Prefixed:
		return true
	}
	partition, ok := other.Partition()
	return ok && partition.Topic == p.Name
}
