package rbacsync

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/sluice-dev/sluice/access"
)

const delay = 10 * time.Second

func TestReplacingAnObjectChangesNoACL(t *testing.T) {
	const acls = "* may not Read topic secret, shop/app may Read topic a"
	for name, test := range map[string]struct {
		remove     func(w *world)
		gone, back string
	}{
		"Role":       {func(w *world) { w.roles = slices.Delete(w.roles, 1, 2) }, "", ""},
		"binding":    {func(w *world) { w.bindings = w.bindings[:1] }, "", "a Applied"},
		"delegation": {func(w *world) { w.bindings = w.bindings[1:] }, "a NotDelegated", "a Applied, a Applied"},
		"Deny":       {func(w *world) { w.roles = w.roles[:2] }, "", "denies Applied"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, "removalDelay: ''") // the default
				w.grant("bus", "a", "grant", rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:shop"})
				w.grant("shop", "a", "read", app)
				w.deny("secret")
				w.round(false, acls, "a Applied, a Applied, denies Applied")
				roles, bindings := slices.Clone(w.roles), slices.Clone(w.bindings)
				// Each replacement gets the whole delay.
				for range 3 {
					test.remove(w)
					w.round(false, acls, test.gone)
					time.Sleep(delay - time.Millisecond)
					w.round(false, acls, "")
					w.roles, w.bindings = slices.Clone(roles), slices.Clone(bindings)
					if w.round(false, acls, test.back); w.status.Pending != 0 {
						t.Errorf("%d removals are still pending", w.status.Pending)
					}
				}
			})
		})
	}
}

func TestOtherChangesDoNotPostponeARemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, "removalDelay: 10s")
		w.grant("bus", "a", "read", app)
		w.round(false, "bus/app may Read topic a", "a Applied")
		w.roles, w.bindings = nil, nil
		due := time.Now().Add(delay)
		for step := 0; time.Now().Before(due); step++ {
			w.roles, w.bindings = nil, nil
			w.grant("bus", fmt.Sprint("other", step), "read", app)
			w.r.kafka = w
			next, err := w.r.round(t.Context())
			if err != nil || !next.Equal(due) || !w.acls[readACL("User:bus/app", "a")] {
				t.Fatalf("step %d: the next round is in %s, and the ACLs are %v: %v", step, time.Until(next), w.acls, err)
			}
			time.Sleep(time.Second)
		}
		if _, err := w.r.round(t.Context()); err != nil || w.acls[readACL("User:bus/app", "a")] || w.status.Pending != 9 {
			t.Errorf("at the end of the delay, the ACLs are %v and the status is %+v: %v", w.acls, w.status, err)
		}
	})
}

func TestANewDenyIsNotDelayed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const deny = "* may not Read topic a"
		w := newWorld(t, "removalDelay: 10s")
		w.grant("bus", "a", "read", app)
		w.round(false, "bus/app may Read topic a", "a Applied")
		w.roles = nil
		w.deny("a")
		w.round(false, deny+", bus/app may Read topic a", "denies Applied")
		time.Sleep(time.Until(w.next))
		w.round(false, deny, "a Revoked")
	})
}

func TestTheDelayOfADenyStartsWhenItsRoleIsReadableAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const deny = "* may not Read topic a"
		w := newWorld(t, "removalDelay: 10s")
		w.deny("a")
		w.round(false, deny, "denies Applied")
		w.roles[0].Annotations[access.RoleAnnotation] += "typo"
		w.round(true, deny, "denies InvalidRole")
		time.Sleep(2 * delay)
		w.roles = nil
		w.round(false, deny, "")
		time.Sleep(delay)
		w.round(false, "", "")
	})
}
