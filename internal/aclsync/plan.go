// Package aclsync makes a Kafka cluster's ACLs follow a declared set. sluice acl apply and the
// controller both use it.
//
// It keeps no state of its own. Each ACL that an owner creates gets a receipt in Kafka (see
// access.Binding.Receipt), and only ACLs with that owner's receipt are ever removed.
package aclsync

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// Options determine which changes a Plan may contain.
type Options struct {
	// Owner names the receipts. If it is empty, ACLs are added without one.
	Owner string
	// Prune removes the owner's ACLs that are no longer wanted.
	Prune bool
	// Adopt claims wanted ACLs that exist and have no receipt.
	Adopt bool
	// Open is true if the brokers may allow everything on a resource without ACLs
	// (allow.everyone.if.no.acl.found). The first ACL of a resource then needs AllowClosing, and
	// removing the last needs AllowOpening.
	Open, AllowClosing, AllowOpening bool
}

var ownerName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)

// CheckOwner returns an error if name cannot be part of a receipt.
func CheckOwner(name string) error {
	if !ownerName.MatchString(name) {
		return fmt.Errorf("invalid owner %q; use at most 63 letters, digits, dots, dashes and underscores", name)
	}
	return nil
}

// Change is the addition or removal of an ACL, of the owner's receipt for it, or of both.
type Change struct {
	ACL             access.Binding
	Itself, Receipt bool
	// Shared is true for an ACL that is not removed, because another owner claims it too.
	Shared bool
}

// CountACLs returns the number of changes that are not only to a receipt.
func CountACLs(changes []Change) (count int) {
	for _, change := range changes {
		if change.Itself {
			count++
		}
	}
	return count
}

// Plan holds the changes that lead from the current ACLs to the wanted ones. All lists are sorted.
type Plan struct {
	Add, Remove []Change
	// Wanted is the number of distinct wanted ACLs.
	Wanted int
	// Unowned lists the wanted ACLs that exist without any receipt, and that pruning never removes.
	Unowned []access.Binding
	// Closes lists the patterns that get their first ACL, and Opens those that lose their last. They
	// only matter if the cluster is open.
	Closes, Opens []access.Pattern
	// Withheld lists the wanted ACLs that are not added, because they would close a resource, or
	// depend on a deny that would.
	Withheld []access.Binding
	// OtherOwners maps the names in all other receipts to their number.
	OtherOwners map[string]int

	options Options
	current map[access.Binding]bool
	// before holds the patterns of the current ACLs, except for partitions.
	before patterns
}

// placeholder is the principal of an ACL that only exists as a receipt. It takes the place of a
// resource's last ACL, so that revoking access does not open the resource to everyone.
const placeholder = "Sluice:closed"

// NewPlan compares the wanted ACLs with all current ones, including receipts.
func NewPlan(current, wanted []access.Binding, options Options) *Plan {
	p := &Plan{options: options, current: make(map[access.Binding]bool, len(current)), before: patterns{}, OtherOwners: map[string]int{}}
	// own holds the ACLs that have the owner's receipt, and shared those that have another's.
	own, shared := map[access.Binding]bool{}, map[access.Binding]bool{}
	for _, b := range current {
		if p.current[b] = true; !b.MeansPartition() {
			p.before[b.Pattern] = true
		}
		if claimed, owner, ok := b.Claim(); ok && options.Owner != "" && owner == options.Owner {
			own[claimed] = true
		} else if ok {
			shared[claimed] = true
			p.OtherOwners[owner]++
		}
	}
	wanted = slices.DeleteFunc(slices.Clone(wanted), access.Binding.IsReceipt)
	slices.SortFunc(wanted, access.Binding.Compare)
	for _, b := range slices.Compact(wanted) {
		p.want(b, own[b], shared[b])
		p.Wanted++
		delete(own, b)
	}
	if options.Prune {
		for b := range own {
			p.Remove = append(p.Remove, Change{ACL: b, Itself: p.current[b] && !shared[b], Receipt: true, Shared: p.current[b] && shared[b]})
		}
		slices.SortFunc(p.Remove, compareChanges)
	}
	p.withholdDependents()
	p.keepClosed()
	return p
}

func compareChanges(a, b Change) int { return a.ACL.Compare(b.ACL) }

func (p *Plan) want(b access.Binding, own, shared bool) {
	exists := p.current[b]
	// An ACL that another owner created is claimed too, or it would go when that owner prunes it.
	claims := p.options.Owner != "" && !own && (!exists || shared || p.options.Adopt)
	if exists && !own && !shared && !claims {
		p.Unowned = append(p.Unowned, b)
	}
	// An ACL on a partition neither closes nor opens its topic.
	if !p.before.cover(b.Pattern) && !b.MeansPartition() {
		p.Closes = appendOnce(p.Closes, b.Pattern)
		if p.options.Open && !p.options.AllowClosing {
			p.Withheld = append(p.Withheld, b)
			return
		}
	}
	if !exists || claims {
		p.Add = append(p.Add, Change{ACL: b, Itself: !exists, Receipt: claims})
	}
}

// withholdDependents drops the changes that are only safe together with a withheld ACL: removing an
// ACL that it replaces, and adding an allow that it would restrict.
func (p *Plan) withholdDependents() {
	// A withheld literal is on an open resource, which no other change concerns.
	missing := slices.DeleteFunc(slices.Clone(p.Withheld), func(b access.Binding) bool { return !b.Prefixed && b.Name != access.Anything })
	restricted := func(b access.Binding) bool {
		return slices.ContainsFunc(missing, func(deny access.Binding) bool {
			return deny.Deny && (deny.Covers(b.Pattern) || b.Covers(deny.Pattern)) &&
				(deny.Principal == b.Principal || deny.Principal == access.Everybody || b.Principal == access.Everybody)
		})
	}
	p.Add = slices.DeleteFunc(p.Add, func(change Change) bool {
		waits := change.Itself && !change.ACL.Deny && restricted(change.ACL)
		if waits {
			p.Withheld, missing = append(p.Withheld, change.ACL), append(missing, change.ACL)
		}
		return waits
	})
	p.Remove = slices.DeleteFunc(p.Remove, func(change Change) bool {
		b := change.ACL
		if b.Deny {
			return restricted(b)
		}
		// An allow only stays if all of it is still declared, so that no revocation waits.
		return b.Principal != placeholder && slices.ContainsFunc(missing, func(allow access.Binding) bool {
			return !allow.Deny && allow.Covers(b.Pattern) && (allow.Principal == b.Principal || allow.Principal == access.Everybody) &&
				(allow.Operation == b.Operation || allow.Operation == access.All) && (allow.Host == b.Host || allow.Host == access.Anywhere)
		})
	})
	slices.SortFunc(p.Withheld, access.Binding.Compare)
}

// keepClosed finds the patterns that lose their last ACL, and gives each a placeholder unless it
// may be opened.
func (p *Plan) keepClosed() {
	if len(p.Remove) == 0 {
		return
	}
	after := p.patternsAfter()
	var opened []access.Pattern
	for _, change := range p.Remove {
		if !after.cover(change.ACL.Pattern) && !change.ACL.MeansPartition() {
			opened = appendOnce(opened, change.ACL.Pattern)
		}
	}
	if p.Opens = opened; !p.options.Open || p.options.AllowOpening {
		return
	}
	kept := map[access.Binding]bool{}
	for _, pattern := range opened {
		// A pattern comes before those that it contains, and its placeholder closes them too.
		if after.cover(pattern) {
			continue
		}
		b := access.Binding{Pattern: pattern, Principal: placeholder, Host: access.Anywhere, Operation: access.Describe}
		after[pattern], kept[b] = true, true
		if !p.current[b.Receipt(p.options.Owner)] {
			p.Add = append(p.Add, Change{ACL: b, Receipt: true})
		}
	}
	slices.SortFunc(p.Add, compareChanges)
	p.Remove = slices.DeleteFunc(p.Remove, func(change Change) bool { return kept[change.ACL] })
}

// appendOnce appends to a list in which equal patterns are adjacent.
func appendOnce(list []access.Pattern, pattern access.Pattern) []access.Pattern {
	if len(list) > 0 && list[len(list)-1] == pattern {
		return list
	}
	return append(list, pattern)
}

// Unguarded returns the topics that get a partition grant but have no ACL. On an open cluster, they
// stay open to all clients.
func (p *Plan) Unguarded() (topics []access.Pattern) {
	for _, change := range p.Add {
		if partition, ok := change.ACL.PartitionGrant(); ok && change.Itself {
			topics = appendOnce(topics, access.Pattern{Resource: access.Topic, Name: partition.Topic})
		}
	}
	if len(topics) == 0 {
		return nil
	}
	return slices.DeleteFunc(topics, p.patternsAfter().cover)
}

func (p *Plan) patternsAfter() patterns {
	after := patterns{}
	for _, b := range p.After() {
		after[b.Pattern] = true
	}
	return after
}

// Empty reports whether the plan writes nothing.
func (p *Plan) Empty() bool { return len(p.Add)+len(p.Remove) == 0 }

// After returns the ACLs and receipts that exist once the plan is applied.
func (p *Plan) After() []access.Binding {
	removed := map[access.Binding]bool{}
	for _, b := range p.entries(p.Remove) {
		removed[b] = true
	}
	after := p.entries(p.Add)
	for b := range p.current {
		if !removed[b] {
			after = append(after, b)
		}
	}
	return after
}

// entries returns what the changes write to Kafka, each receipt before its ACL.
func (p *Plan) entries(changes []Change) (all []access.Binding) {
	for _, change := range changes {
		if change.Receipt {
			all = append(all, change.ACL.Receipt(p.options.Owner))
		}
		if change.Itself {
			all = append(all, change.ACL)
		}
	}
	return all
}

// patterns is a set of resource patterns.
type patterns map[access.Pattern]bool

// cover reports whether every resource that matches pattern also matches one in the set.
func (s patterns) cover(pattern access.Pattern) bool {
	all := access.Pattern{Resource: pattern.Resource, Name: access.Anything}
	// Kafka does not match the wildcard with a name that starts with an asterisk.
	if s[pattern] || s[all] && !strings.HasPrefix(pattern.Name, access.Anything) {
		return true
	}
	for length := 1; pattern != all && length <= len(pattern.Name); length++ {
		if s[access.Pattern{Resource: pattern.Resource, Name: pattern.Name[:length], Prefixed: true}] {
			return true
		}
	}
	return false
}

// overlap reports whether some resource matches both pattern and one in the set.
func (s patterns) overlap(pattern access.Pattern) bool {
	if s.cover(pattern) || !pattern.Prefixed && pattern.Name != access.Anything {
		return s.cover(pattern)
	}
	for other := range s {
		if pattern.Covers(other) {
			return true
		}
	}
	return false
}
