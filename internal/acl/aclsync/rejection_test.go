package aclsync

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/access"
)

// claimed returns the ACL that an entry is, or is the receipt for.
func claimed(b access.Binding) access.Binding {
	if acl, _, ok := b.Claim(); ok {
		return acl
	}
	return b
}

func TestRejectedACLsHoldUpNoRevocationAndGrantNothingExtra(t *testing.T) {
	random := rand.New(rand.NewPCG(53, 1))
	for round := range 6000 {
		old, wanted, isOpen := randomACLs(random), randomACLs(random), round%2 == 1
		m := holding()
		m.sync(t, Options{Owner: "o"}, old...)
		bad := slices.DeleteFunc(slices.Clone(wanted), func(b access.Binding) bool { return m.acls[b] || random.IntN(3) > 0 })
		// Kafka may reject the ACL, its receipt, or both, and even a placeholder.
		part := random.IntN(3)
		m.rejectsAdding = func(b access.Binding, _ []access.Binding) bool {
			return slices.Contains(bad, claimed(b)) && (part == 0 || b.IsReceipt() == (part == 1)) || claimed(b).Principal == placeholder && round%8 == 1
		}
		plan := Prepare(m.list(), wanted, Options{Owner: "o", Prune: true, AllowClosing: true}, func() bool { return isOpen })
		if err := plan.Apply(t.Context(), m); err != nil {
			t.Fatal(err)
		}
		describe := fmt.Sprintf("round %d: from\n%v\nto\n%v\nwithout\n%v\ngives\n%v", round, old, wanted, bad, m.list())
		lacksDeny := slices.ContainsFunc(bad, isDeny)
		if (plan.Failure() != nil) != lacksDeny {
			t.Fatalf("the failure is %v in %s", plan.Failure(), describe)
		}
		before, declared := allowed(old, isOpen), allowed(wanted, false)
		for i, now := range allowed(m.list(), isOpen) {
			if now && !declared[i] && (!before[i] || !isOpen && !lacksDeny) {
				t.Fatalf("decision %d is allowed in %s", i, describe)
			}
		}
		for _, b := range wanted {
			isBad := slices.Contains(bad, b)
			if isBad && (m.acls[b] || m.acls[b.Receipt("o")] || plan.Withheld[b] == nil) || !isBad && !m.acls[b] && (b.Deny || !lacksDeny) {
				t.Fatalf("%q is wrong in %s", b, describe)
			}
		}
		m.rejectsAdding = nil
		if m.sync(t, Options{Owner: "o", Prune: true}, wanted...); !slices.Equal(allowed(m.list(), false), declared) {
			t.Fatalf("once Kafka accepts everything, it has %v after %s", m.list(), describe)
		}
	}
}

func TestARevocationDoesNotWaitForAnUnrelatedAddition(t *testing.T) {
	old := read("User:a", "a")
	m := holding(old, old.Receipt("o"))
	m.budget = 2
	if err := NewPlan(m.list(), []access.Binding{read("User:b", "b")}, Options{Owner: "o", Prune: true}).Apply(t.Context(), m); !errors.Is(err, errInterrupted) {
		t.Fatal(err)
	}
	m.expect(t)
}

func TestRejectedRemovals(t *testing.T) {
	allow, other := read("User:a", "a"), read("User:a", "b")
	deny := read(access.Everybody, "a")
	deny.Deny = true
	options := Options{Owner: "o", Prune: true}

	m := holding()
	m.sync(t, options, allow, other, deny)
	m.rejectsRemoving = func(b access.Binding, _ []access.Binding) bool { return b == allow }
	if plan := m.sync(t, options); plan.Failure() == nil || CountACLs(plan.Remove) != 1 {
		t.Errorf("removed %v, with the failure %v", plan.Remove, plan.Failure())
	}
	m.expect(t, allow, allow.Receipt("o"), deny, deny.Receipt("o"))

	// ZooKeeper rejects all entries of a request that would empty a node with children.
	m = holding(allow, allow.Receipt("o"))
	m.rejectsRemoving = func(_ access.Binding, request []access.Binding) bool {
		return slices.Contains(request, allow.Receipt("o"))
	}
	plan := m.sync(t, options)
	m.expect(t, allow.Receipt("o"))
	if options.Rejected = plan.Rejected; plan.Failure() != nil || !NewPlan(m.list(), nil, options).Empty() {
		t.Errorf("the failure is %v, and the next plan is %+v", plan.Failure(), NewPlan(m.list(), nil, options))
	}
}

func TestHarmfulACLsAreRemovedOnlyIfOwned(t *testing.T) {
	own, manual, fresh := read("User:a", "bad"), read("User:b", "bad"), read("User:c", "bad")
	m := holding(own, own.Receipt("o"), manual)
	plan := m.sync(t, Options{Owner: "o", Adopt: true, Harm: func(access.Binding) error { return errors.New("harmful") }}, own, manual, fresh)
	if m.expect(t, manual); len(plan.Withheld) != 3 || plan.Failure() != nil {
		t.Errorf("withheld %v, with the failure %v", plan.Withheld, plan.Failure())
	}
}

func TestAResourceFitsInAZooKeeperNode(t *testing.T) {
	deny := read("User:intruder", "z")
	deny.Deny = true
	wanted := []access.Binding{read("User:a", "other")}
	for i := range 9000 {
		wanted = append(wanted, read(fmt.Sprint("User:", i), "z"))
	}
	m, options := holding(), Options{Owner: "o", ZooKeeper: true}
	if plan := m.sync(t, options, wanted...); len(plan.Withheld) == 0 || len(plan.Add) < 4000 || !m.acls[wanted[0]] {
		t.Errorf("added %d ACLs, and withheld %d", len(plan.Add), len(plan.Withheld))
	}
	if m.sync(t, options, append(wanted, deny)...); !m.acls[deny] {
		t.Error("the Allows left no space for a Deny")
	}
}

func TestReceiptsThatMirrorMakerCopiedKeepNoACL(t *testing.T) {
	shared := read("User:a", "orders")
	primary, standby := Options{Owner: "k8s-1-east", Prune: true}, Options{Owner: "k8s-2-west", Prune: true}
	source, target := holding(), holding()
	source.sync(t, primary, shared)
	for _, b := range source.list() {
		if b.Operation != access.Write {
			target.acls[b] = true
		}
	}
	target.sync(t, standby, shared)
	target.sync(t, standby)
	target.expect(t, shared.Receipt(primary.Owner))

	// Two controllers that really share a Kafka cluster keep each other's ACLs.
	source.sync(t, standby, shared)
	if source.sync(t, standby); !source.acls[shared] || !NewPlan(source.list(), []access.Binding{shared}, primary).Empty() {
		t.Errorf("got %v", source.list())
	}
	source.sync(t, primary)
	source.expect(t)
}
