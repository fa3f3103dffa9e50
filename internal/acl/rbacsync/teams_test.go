package rbacsync

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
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

// complete reports whether acl status --wait would take a namespace's revocations for done.
func (w *world) complete(namespace string) bool {
	entry := cmp.Or(w.teams[namespace], w.teams[teamstatus.Others])
	return entry.Revoking == 0 && entry.CheckComplete(namespace, time.Now()) == nil
}

func TestARevocationIsOnlyDoneOnceKafkaWasRead(t *testing.T) {
	for name, test := range map[string]struct {
		config  string
		kept    int
		restart bool
		waiting []string
	}{
		"new leader without Kafka":      {kept: 1, restart: true, waiting: []string{"shop", "bus"}},
		"deleted delegation":            {config: "removalDelay: 5m", waiting: []string{"shop", "bus"}},
		"new leader without delegation": {config: "removalDelay: 5m", restart: true, waiting: []string{"shop", "bus"}},
		"shadow mode":                   {kept: 1, waiting: []string{"shop"}},
	} {
		w := withShop(t, test.config)
		w.grant("shop", "shop.a", "read", app)
		w.states("shop", "shop.a applied")
		w.bindings, w.down, w.r.options.Shadow = w.bindings[:test.kept], name == "new leader without Kafka", name == "shadow mode"
		if w.r.unchanged.Store(false); test.restart {
			w.r.ledger, w.teams = ledger{}, nil
		}
		w.r.kafka, w.r.listed = w, time.Time{}
		_, _ = w.r.round(t.Context())
		for _, namespace := range test.waiting {
			if w.complete(namespace) {
				t.Errorf("%s: %s is told that Kafka has none of %v", name, namespace, w.acls)
			}
		}
		w.down, w.r.options.Shadow, w.r.options.Delay, w.r.removals = false, false, 0, removals{}
		w.r.kafka = w
		if _, _ = w.r.round(t.Context()); !w.complete("shop") || !w.complete("bus") || len(w.acls) > 0 {
			t.Errorf("%s: the revocation does not end: %v", name, w.acls)
		}
	}
}

func TestAnOwnerSeesAllAccessToItsNames(t *testing.T) {
	w := withShop(t, "")
	w.grant("bus", "shop.s*", "grant-read", rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:reports"})
	w.grant("reports", "shop.secret", "read", rbacv1.Subject{Kind: "ServiceAccount", Namespace: "pay", Name: "app"})
	w.grant("bus", "s*", "delete", app)
	w.grant("bus", "other", "read", app)
	for _, path := range []string{"/metrics", "/config/shop.*"} {
		w.grant("bus", path, "write", app)
		w.roles[len(w.roles)-1].Rules[0].Resources = []string{"adminpaths"}
	}
	w.acls[readACL("User:CN=x", "shop.a")] = true
	for _, operation := range []access.Operations{access.Delete, access.Alter} {
		w.acls[access.Binding{Pattern: access.Pattern{Resource: access.Cluster, Name: access.ClusterName}, Principal: "User:CN=y", Host: "*", Operation: operation}] = true
	}
	var got []string
	for _, one := range w.states("shop", "").Access {
		got = append(got, fmt.Sprint(one.Namespace, teamstatus.Bindings(one.ACLs)))
	}
	const want = "[User:CN=x may Read topic shop.a User:CN=y may Delete the cluster] bus[User:bus/app may Delete topics s* User:bus/app may Write admin-paths /config/shop.*] reports[User:pay/app may Read topic shop.secret]"
	if strings.Join(got, " ") != want {
		t.Errorf("the owner sees %s", got)
	}
	if other := w.teams["reports"]; len(other.Owned)+len(other.Access) > 0 {
		t.Errorf("a team that only passes on read access sees %+v", other.Access)
	}
}

func TestOnlyTheOwnerCanDeclineARequest(t *testing.T) {
	w := withShop(t, "")
	w.grant("pay", "shop.a", "read", app)
	w.round(false, "", "shop.* Applied, shop.a NotDelegated, sluice-acl-status AccessRequested")
	id := w.teams["shop"].Requests[0].ID("bus")
	declineIn := func(namespace string) {
		var role rbacv1.Role
		if err := yaml.UnmarshalStrict([]byte(kafkaroles.DeclineManifest(namespace, id)), &role); err != nil {
			t.Fatal(err)
		}
		w.roles = append(w.roles, role)
	}
	declineIn("pay")
	w.round(false, "", "")
	declineIn("shop")
	w.round(false, "", "shop.a Declined")
	if got := w.states("pay", "shop.a refused"); !got.Bindings[0].Failed || len(w.teams["shop"].Requests) > 0 {
		t.Errorf("got %+v, and the owner is asked for %v", got.Bindings, w.teams["shop"].Requests)
	}
	w.roles[1].Rules[0].Verbs = []string{"write"}
	w.states("pay", "shop.a requested")
	w.roles[1].Rules[0].Verbs = []string{"read"}
	w.grant("shop", "shop.a", "read", rbacv1.Subject{Kind: "ServiceAccount", Namespace: "pay", Name: "app"})
	w.states("pay", "shop.a applied")
}

func TestOneRequesterCannotFloodAnOwner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := withShop(t, "")
		events := map[string]int{}
		for edit := range 4 {
			w.roles, w.bindings = w.roles[:1], w.bindings[:1]
			for i := range 120 {
				w.grant("noisy", fmt.Sprintf("shop.%d-%d", edit, i), "read", app)
				w.bindings[i+1].Name += strings.Repeat("n", 100_000)
			}
			if edit == 3 {
				w.grant("pay", "shop.a", "read", app)
			}
			w.states("shop", "")
			for key := range w.r.events.pending {
				if from, _, _ := strings.Cut(key.regarding.FieldPath, "/"); key.regarding.Namespace == "shop" {
					events[from]++
				}
			}
			clear(w.r.events.pending)
		}
		owner := w.teams["shop"]
		if last := owner.Requests[len(owner.Requests)-1]; last.Namespace != "pay" || teamstatus.Size(owner.Requests) > maxRequestedBytes+1024 || owner.MoreRequests != 121-len(owner.Requests) {
			t.Errorf("%d requests take %d bytes, and %d wait", len(owner.Requests), teamstatus.Size(owner.Requests), owner.MoreRequests)
		}
		if events["noisy"] != requestEventBurst || events["pay"] != 1 || !w.complete("shop") {
			t.Errorf("the owner got the Events %v", events)
		}
	})
}
