// Package aclsync makes a Kafka cluster's ACLs follow a declared set. sluice acl apply and the
// controller both use it.
//
// It keeps no state of its own. Each ACL that an owner creates gets a receipt in Kafka (see
// access.Binding.Receipt), and only ACLs with that owner's receipt are ever removed.
package aclsync

import (
	"cmp"
	"maps"
	"math"
	"slices"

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
	// ZooKeeper is true if ZooKeeper stores the ACLs.
	ZooKeeper bool

	// DeniesUnknown is set if the wanted ACLs may lack a Deny. Only changes that restrict access are
	// then made.
	DeniesUnknown error
	// Rejected holds earlier values of Plan.Rejected. These changes are not tried again.
	Rejected map[access.Binding]error
	// Objection returns why an ACL must not be added or claimed, or nil. If the owner has it, it stays.
	Objection func(access.Binding) error
	// Harm returns why an ACL must not exist, or nil. If the owner has it, it is removed even without
	// Prune.
	Harm func(access.Binding) error

	// Due reports whether an ACL may be removed yet, and ranks it for MaxRemovals. If it is nil, all
	// removals are due.
	Due func(access.Binding) (rank int, due bool)
	// MaxRemovals, unless it is 0, limits the removed Allows, and also the Denies. The lowest ranks go
	// first.
	MaxRemovals int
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
	// Waiting lists the removals that are not due, and Backlog those beyond Options.MaxRemovals.
	Waiting, Backlog []Change
	// Wanted is the number of distinct wanted ACLs.
	Wanted int
	// Unowned lists the wanted ACLs that exist without any receipt, and that pruning never removes.
	Unowned []access.Binding
	// Closes lists the patterns that get their first ACL, and Opens those that lose their last. They
	// only matter if the cluster is open.
	Closes, Opens []access.Pattern
	// Withheld gives the reason for each wanted ACL that is not added.
	Withheld map[access.Binding]error
	// Frozen is set if a Deny may be missing, so that no Allow is added and no Deny removed.
	Frozen error
	// Rejected gives the reason for each ACL that Kafka did not add, and each receipt that it did not
	// remove. Unremoved gives it for each ACL that it did not remove. Apply sets both.
	Rejected, Unremoved map[access.Binding]error
	// OtherOwners maps the names in all other receipts to their number.
	OtherOwners map[string]int

	options Options
	wanted  []access.Binding
	current map[access.Binding]bool
	// before holds the patterns of the current ACLs, except for partitions.
	before patterns
	// isOpen is the argument of Prepare, or nil.
	isOpen func() bool
}

// Prepare plans the changes. It calls open, which reports whether the brokers may allow everything
// on a resource without ACLs, only if the answer matters: asking makes the brokers log a denial.
func Prepare(current, wanted []access.Binding, options Options, open func() bool) *Plan {
	plan := NewPlan(current, wanted, options)
	if !options.Open && open != nil && len(plan.Closes)+len(plan.Opens) > 0 && open() {
		options.Open = true
		plan = NewPlan(current, wanted, options)
	}
	plan.isOpen = open
	return plan
}

// NewPlan compares the wanted ACLs with all current ones, including receipts.
func NewPlan(current, wanted []access.Binding, options Options) *Plan {
	p := &Plan{
		options: options, current: make(map[access.Binding]bool, len(current)), before: patterns{},
		Withheld: map[access.Binding]error{}, Frozen: options.DeniesUnknown,
	}
	for _, b := range current {
		if p.current[b] = true; !b.MeansPartition() {
			p.before[b.Pattern] = true
		}
	}
	claims := readClaims(current, options.Owner)
	p.OtherOwners = claims.otherOwners
	p.wanted = slices.DeleteFunc(slices.Clone(wanted), access.Binding.IsReceipt)
	slices.SortFunc(p.wanted, access.Binding.Compare)
	p.wanted = slices.Compact(p.wanted)
	p.Wanted = len(p.wanted)
	unwanted := maps.Clone(claims.own)
	for _, b := range p.wanted {
		if harm := p.harm(b); harm != nil {
			p.Withheld[b] = harm
			continue
		}
		p.want(b, claims.own[b], claims.others[b] || claims.copied[b])
		delete(unwanted, b)
	}
	p.markPresence(unwanted)
	for b := range unwanted {
		if (options.Prune || p.harm(b) != nil) && (p.current[b] || options.Rejected[b.Receipt(options.Owner)] == nil) {
			p.Remove = append(p.Remove, Change{ACL: b, Itself: p.current[b] && !claims.others[b], Receipt: true, Shared: p.current[b] && claims.others[b]})
		}
	}
	slices.SortFunc(p.Remove, compareChanges)
	p.fitZNodes()
	p.withholdDependents()
	p.postponeRemovals()
	p.keepClosed()
	return p
}

func compareChanges(a, b Change) int { return a.ACL.Compare(b.ACL) }

func (p *Plan) harm(b access.Binding) error {
	if p.options.Harm == nil {
		return nil
	}
	return p.options.Harm(b)
}

func (p *Plan) want(b access.Binding, own, shared bool) {
	exists := p.current[b]
	if exists && own {
		return
	}
	objection := p.options.Rejected[b]
	if objection == nil && p.options.Objection != nil {
		objection = p.options.Objection(b)
	}
	if objection != nil {
		p.withhold(b, objection)
		return
	}
	// An ACL that another owner created is claimed too, or it would go when that owner prunes it.
	claims := p.options.Owner != "" && !own && (!exists || shared || p.options.Adopt)
	if exists && !shared && !claims {
		p.Unowned = append(p.Unowned, b)
	}
	// An ACL on a partition neither closes nor opens its topic.
	if !p.before.cover(b.Pattern) && !b.MeansPartition() {
		p.Closes = appendOnce(p.Closes, b.Pattern)
		if p.options.Open && !p.options.AllowClosing {
			p.Withheld[b] = ErrWouldClose
			return
		}
	}
	if !exists || claims {
		p.Add = append(p.Add, Change{ACL: b, Itself: !exists, Receipt: claims})
	}
}

// postponeRemovals moves removals to Waiting and Backlog.
func (p *Plan) postponeRemovals() {
	ranks := make(map[access.Binding]int, len(p.Remove))
	if p.options.Due != nil {
		p.Remove, p.Waiting = split(p.Remove, func(b access.Binding) (due bool) {
			ranks[b], due = p.options.Due(b)
			return due
		})
	}
	limit := p.options.MaxRemovals
	if limit == 0 || len(p.Remove) <= limit {
		return
	}
	for _, change := range p.Remove {
		if !change.Itself { // it revokes nothing
			ranks[change.ACL] = math.MaxInt
		}
	}
	slices.SortStableFunc(p.Remove, func(a, b Change) int { return cmp.Compare(ranks[a.ACL], ranks[b.ACL]) })
	denies, allows := split(p.Remove, isDeny)
	p.Remove, p.Backlog = slices.Clip(allows[:min(limit, len(allows))]), slices.Clip(allows[min(limit, len(allows)):])
	left := p.Backlog
	for i, deny := range denies {
		if i >= limit || restrictsAny(deny.ACL, left) {
			p.Backlog = append(p.Backlog, deny)
		} else {
			p.Remove = append(p.Remove, deny)
		}
	}
	slices.SortFunc(p.Remove, compareChanges)
	slices.SortFunc(p.Backlog, compareChanges)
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

func isDeny(b access.Binding) bool { return b.Deny }

func split(changes []Change, fits func(access.Binding) bool) (yes, no []Change) {
	for _, change := range changes {
		if fits(change.ACL) {
			yes = append(yes, change)
		} else {
			no = append(no, change)
		}
	}
	return yes, no
}
