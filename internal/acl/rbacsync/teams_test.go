package rbacsync

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
)

// states runs a round, and compares the states of a namespace's bindings.
func (w *world) states(namespace, want string) *teamstatus.Cluster {
	w.t.Helper()
	w.r.kafka, w.r.listed = w, w.r.listed.Add(-outageListGap)
	_, _ = w.r.round(w.t.Context()) // the status shows a failure
	var got []string
	for _, binding := range w.teams[namespace].Bindings {
		got = append(got, binding.Name+" "+string(binding.State))
	}
	if strings.Join(got, ", ") != want {
		w.t.Fatalf("got %+v, want %q", w.teams[namespace].Bindings, want)
	}
	return w.teams[namespace]
}

func withShop(t *testing.T, config string) *world {
	t.Helper()
	w := newWorld(t, config)
	w.grant("bus", "shop.*", "grant", rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:shop"})
	return w
}

func TestABindingIsAppliedOnlyWhenKafkaAllowsAllOfIt(t *testing.T) {
	w := withShop(t, "")
	for _, topic := range []string{"shop.a", "shop.denied", "shop.rejected", "other", "shop.typo"} {
		w.grant("shop", topic, "read", app)
	}
	w.roles[5].Rules[0].APIGroups, w.rejects = []string{"kafka.sluice.io"}, "shop.rejected"
	w.deny("shop.denied")
	const before = "shop.a applied, shop.denied partly applied, shop.rejected refused, other refused, shop.typo refused"
	w.states("shop", before)

	w.down = true
	w.grant("shop", "shop.new", "read", app)
	if got := w.states("shop", before+", shop.new pending"); got.ACLs != nil {
		t.Errorf("without Kafka, the ACLs are %v", got.ACLs)
	}

	w = withShop(t, "shadow: true")
	w.grant("shop", "shop.a", "read", app)
	if got := w.states("shop", "shop.a pending"); len(got.ACLs) > 0 {
		t.Errorf("in shadow mode, the ACLs are %v", got.ACLs)
	}
}

func TestAnApprovalCountsOnceKafkaHasIt(t *testing.T) {
	w := withShop(t, "")
	w.grant("pay", "shop.a", "read", app)
	w.round(false, "", "shop.* Applied, shop.a NotDelegated, sluice-acl-status AccessRequested")
	w.round(false, "", "")
	w.states("pay", "shop.a requested")
	w.down = true
	w.grant("shop", "shop.a", "read", rbacv1.Subject{Kind: "ServiceAccount", Namespace: "pay", Name: "app"})
	w.states("pay", "shop.a pending")
	w.down = false
	if w.states("pay", "shop.a applied"); len(w.teams["shop"].Requests) > 0 {
		t.Errorf("the owner is still asked for %v", w.teams["shop"].Requests)
	}
	w.deny("shop.a")
	w.states("pay", "shop.a refused")
}

func TestAStatusHasOnlyTheNamespacesOwnACLs(t *testing.T) {
	w := withShop(t, "")
	w.grant("shop", "shop.a", "read", rbacv1.Subject{Kind: "ServiceAccount", Namespace: "pay", Name: "app"})
	w.grant("shop", "shop.b", "read", rbacv1.Subject{Kind: "ServiceAccount", Namespace: "payroll", Name: "app"})
	w.grant("bus", "shop.c", "read", app)
	w.deny("shop.b")
	w.acls[readACL("User:pay/app", "manual")] = true
	w.states("pay", "")
	for namespace, want := range map[string]string{
		"pay":  "[User:pay/app may Read topic manual User:pay/app may Read topic shop.a]",
		"shop": "[User:pay/app may Read topic shop.a User:* may not Read topic shop.b User:payroll/app may Read topic shop.b]",
	} {
		if got := fmt.Sprint(teamstatus.Bindings(w.teams[namespace].ACLs)); got != want {
			t.Errorf("%s sees %s", namespace, got)
		}
	}
}

func TestAWaitingRevocationIsReportedAlsoByANewLeader(t *testing.T) {
	w := withShop(t, "removalDelay: 5m")
	w.grant("shop", "shop.a", "read", app)
	w.states("shop", "shop.a applied")
	w.bindings = w.bindings[:1]
	for range 2 {
		if got := w.states("shop", "").Revoking; got != 1 {
			t.Errorf("%d ACLs are being revoked", got)
		}
		w.r.ledger = ledger{}
	}
}

func TestTheAuditLogNamesBindingsAndCountsWhatItDrops(t *testing.T) {
	var out strings.Builder
	w := newWorld(t, "")
	w.r.audit = &auditLog{to: &out, queue: make(chan *auditEvent, 2)}
	w.grant("bus", "a", "read", app)
	w.bindings[0].Name = "x\"}\n{"
	w.states("bus", "x\"}\n{ applied")
	w.bindings = nil
	w.grant("bus", "b", "read", app)
	w.states("bus", "b applied")

	stopped, stop := context.WithCancel(t.Context())
	stop()
	_ = w.r.audit.Start(stopped)
	const rest = `","principal":"User:bus/app","operation":"Read","resourceType":"Topic","resourceName":"a","patternType":"literal","permission":"allow","host":"*",` +
		`"cluster":"bus","bindings":["RoleBinding bus/x\"}\n{"]}` + "\n"
	got := regexp.MustCompile(`\{"time":"[0-9T:-]+\.\d{3}Z","event":"`).ReplaceAllString(out.String(), "")
	if others := strings.Replace(got, `dropped","count":1}`+"\n", "", 1); others == got || others != "grant"+rest+"revoke"+rest {
		t.Errorf("got\n%s", &out)
	}
}
