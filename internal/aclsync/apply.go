package aclsync

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/sluice-dev/sluice/access"
)

// Kafka is the part of the admin client that this package uses. Each call is one request.
type Kafka interface {
	ACLs(ctx context.Context) ([]access.Binding, error)
	CreateACLs(ctx context.Context, acls []access.Binding) error
	DeleteACLs(ctx context.Context, acls []access.Binding) error
}

// Limits on the changes in one request. With their receipts, they stay below KRaft's limits of
// 10,000 records and 8 MiB.
const (
	addBatch   = 4000
	batchBytes = 2 << 20
)

// KRaft compares each filter of a removal with every ACL, on the thread that also handles the
// brokers' heartbeats. maxComparisons bounds how long one request blocks it.
const (
	maxComparisons = 500_000
	maxRemoveBatch = 500
)

// Brokers learn of a change from the metadata log, shortly after the controller has acknowledged it.
const (
	visibleWithin = 20 * time.Second
	firstPoll     = 10 * time.Millisecond
	slowestPoll   = 500 * time.Millisecond
)

// ErrNotVisible means that Kafka accepted changes that it does not list.
var ErrNotVisible = errors.New("the changes were accepted, but the broker does not list them; it may lag behind the controller, or another tool reverts them")

// Prepare plans the changes. It calls open, which reports whether the brokers may allow everything
// on a resource without ACLs, only if the answer matters: asking makes the brokers log a denial.
func Prepare(current, wanted []access.Binding, options Options, open func() bool) *Plan {
	options.Open = false
	plan := NewPlan(current, wanted, options)
	if len(plan.Closes)+len(plan.Opens) > 0 && open() {
		options.Open = true
		return NewPlan(current, wanted, options)
	}
	return plan
}

// Apply makes the changes and waits until the broker lists them. Denies are added first and removed
// last, so wherever it stops, no client has access that neither the old nor the new ACLs allow, and
// none has lost access that both allow. The exception is a prefix that is partly open: its deny
// closes the rest for the moment until its allows follow.
func (p *Plan) Apply(ctx context.Context, kafka Kafka) error {
	if p.Empty() {
		return nil
	}
	first, second := split(p.Add, func(b access.Binding) bool {
		// On its own, a deny would close an open topic to the clients that its allows are for. In one
		// request with them it is safe, because even if it fails they had that access before.
		return b.Deny && (!p.options.Open || b.MeansPartition() || p.before.overlap(b.Pattern))
	})
	for _, batch := range slices.Concat(batches(first, addBatch), batches(second, addBatch)) {
		if err := kafka.CreateACLs(ctx, p.entries(batch)); err != nil {
			return err
		}
	}
	denies, allows := split(p.Remove, isDeny)
	const entriesPerChange = 2
	removeBatch := min(max(maxComparisons/entriesPerChange/(len(p.current)+entriesPerChange*len(p.Add)+1), 1), maxRemoveBatch)
	for _, batch := range slices.Concat(batches(allows, removeBatch), batches(denies, removeBatch)) {
		// ZooKeeper does not apply a request atomically, so the ACL goes before its receipt.
		entries := p.entries(batch)
		slices.Reverse(entries)
		if err := kafka.DeleteACLs(ctx, entries); err != nil {
			return err
		}
	}
	return p.await(ctx, kafka)
}

// LimitRemovals keeps the allows with the lowest rank, and denies only if all allows fit. The next
// plan has the rest.
func (p *Plan) LimitRemovals(limit int, rank func(access.Binding) int) {
	if len(p.Remove) <= limit {
		return
	}
	denies, allows := split(p.Remove, isDeny)
	slices.SortStableFunc(allows, func(a, b Change) int { return cmp.Compare(rank(a.ACL), rank(b.ACL)) })
	p.Remove = slices.Concat(allows, denies)[:limit]
	slices.SortFunc(p.Remove, compareChanges)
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

// batches splits sorted changes. It keeps those of one pattern together if it can, because on an
// open cluster the first of them locks out the principals of the others.
func batches(changes []Change, size int) (all [][]Change) {
	for len(changes) > 0 {
		fits := 0
		for bytes := 0; fits < min(size, len(changes)) && bytes < batchBytes; fits++ {
			bytes += len(changes[fits].ACL.Name) + len(changes[fits].ACL.Principal) + len(changes[fits].ACL.Host)
		}
		end := fits
		for end > 0 && fits < len(changes) && changes[end-1].ACL.Pattern == changes[fits].ACL.Pattern {
			end--
		}
		end = cmp.Or(end, fits)
		all, changes = append(all, changes[:end]), changes[end:]
	}
	return all
}

// await returns when the broker lists the result, so that the next plan does not start from a stale
// list and miss a revocation.
func (p *Plan) await(ctx context.Context, kafka Kafka) error {
	added, removed := p.entries(p.Add), p.entries(p.Remove)
	deadline := time.Now().Add(visibleWithin)
	for pause := firstPoll; ; pause = min(2*pause, slowestPoll) {
		begin := time.Now()
		listed, err := kafka.ACLs(ctx)
		if err != nil {
			return err
		}
		exists := make(map[access.Binding]bool, len(listed))
		for _, b := range listed {
			exists[b] = true
		}
		if !slices.ContainsFunc(added, func(b access.Binding) bool { return !exists[b] }) &&
			!slices.ContainsFunc(removed, func(b access.Binding) bool { return exists[b] }) {
			return nil
		}
		if time.Now().After(deadline) {
			return ErrNotVisible
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(max(pause, time.Since(begin))): // leave a busy broker time to catch up
		}
	}
}
