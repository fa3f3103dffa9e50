package e2e

// Proves: internal/acl/rbacsync internal/acl/aclsync internal/acl/kafkaroles internal/acl/teamstatus examples/roles

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

var provesRoles = flag.Bool("roles", false, "enables TestRoles, which must run alone and on make cluster")

// roleSteps run in this order on one cluster. Each returns its outcome, which goes into the proof.
var roleSteps = []struct {
	name string
	run  func(*rolesExample, *testing.T) string
}{
	{"Bind and unbind a Role", (*rolesExample).grantAndRevoke},
	{"A team grants names", (*rolesExample).delegate},
	{"Two teams request, approve and revoke", (*rolesExample).requestAndApprove},
	{"Replace a Role, its binding and its delegation", (*rolesExample).replaceObjects},
	{"Cut off an account", (*rolesExample).cutOff},
	{"Check a Role in CI and at admission", (*rolesExample).sameVerdict},
	{"Change ACLs by hand", (*rolesExample).driftAndManualACLs},
	{"Grant 10,000 ACLs", (*rolesExample).grantMany},
	{"Kill the controller during a round", (*rolesExample).killDuringRound},
	{"Forbid the controller to list RoleBindings", (*rolesExample).forbidList},
	{"Cut the controller off from the API server", (*rolesExample).cutOffAPIServer},
	{"Stop Kafka", (*rolesExample).stopKafka},
	{"Learn, apply and enforce on a second, open cluster", (*rolesExample).learnAndEnforce},
}

func TestRoles(t *testing.T) {
	if !*provesRoles {
		t.Skip("run it with make e2e-roles")
	}
	// A recent rule about a risk only warns at admission if it is named.
	e := startRoles(t, "--set", "settings.actions.rules.acl/broad-role=warn")
	var rows []string
	for _, step := range roleSteps {
		if !t.Run(step.name, func(t *testing.T) {
			outcome := step.run(e, t)
			t.Log(outcome)
			e.serving(t)
			rows = append(rows, fmt.Sprintf("| %s | %s |\n", step.name, outcome))
		}) {
			return
		}
	}
	if t.Failed() || *proofFile == "" || len(rows) < len(roleSteps) {
		return
	}
	versions, err := versionsOfCluster(t.Context())
	if err == nil {
		err = writeSection(rolesHeading, fmt.Sprintf(rolesSection, versions, strings.Join(rows, "")))
	}
	if err != nil {
		t.Fatal(err)
	}
}

const rolesHeading = "\n## Roles\n"

const rolesSection = rolesHeading + `
` + "`make e2e-roles`" + ` writes this section when [TestRoles](../test/e2e/rbac_test.go) passes. It ran with
%s.

The test ran [the tutorial](../docs/tutorial.md), and then did the following in order. Throughout, one client
produced under its Role without an authorization error, and a client without one never wrote a record.

| step | outcome |
|---|---|
%s
Times and memory are from one run, with three brokers and the whole Kubernetes cluster on one machine. The time for 10,000 ACLs varies with the brokers' share of it:
in a profiled run on 2 cores it took 7.0 s, with 7.1 CPU seconds in the brokers, 1.5 for their logs and 0.6 in the controller.

` + "`make test-revocation`" + ` runs the controller against a real API server and Kafka 3.9, with ZooKeeper and KRaft, and 4.3, without a mesh. Three teams write random Roles,
valid and invalid, while bindings and delegations are deleted. Every revocation must take effect, and no team may gain a name that was not delegated.

Strimzi's User Operator did not run: the controller's handling of it
is tested on ` + "`Kafka`" + ` and ` + "`KafkaUser`" + ` resources in a stand-in for the API server.
`

// rolesExample is the tutorial's cluster, running under load.
type rolesExample struct {
	*example
	// admin acts as the brokers' super user, and reports as the account without a Role for orders.
	admin   *kadm.Client
	reports *kgo.Client
	// run is the test that all steps belong to.
	run *testing.T
}

const (
	checkoutPrincipal = "User:spiffe://cluster.local/ns/shop/sa/checkout"
	reportsPrincipal  = "User:spiffe://cluster.local/ns/shop/sa/reports"
)

const adminPod = `kubectl apply -f - <<EOF
apiVersion: v1
kind: Pod
metadata: {name: admin, namespace: %s}
spec:
  serviceAccountName: kafka
  terminationGracePeriodSeconds: 1
  containers: [{name: client, image: 'apache/kafka:` + kafkaNewest + `', command: [tail, -f, /dev/null]}]
EOF
kubectl wait -n %[1]s pod/admin --for condition=Ready --timeout 5m`

// startRoles runs the tutorial, with more flags for sluice install.
func startRoles(t *testing.T, flags ...string) *rolesExample {
	t.Helper()
	startTutorial(t, flags...)
	succeeds(t, fmt.Sprintf(adminPod, "kafka"))

	e := &rolesExample{run: t, example: &example{securedCluster: &securedCluster{
		namespace: "kafka", pods: []string{"kafka-0", "kafka-1", "kafka-2"}, bootstrap: []string{"bootstrap.kafka:9092"},
		clientPods: map[string]types.NamespacedName{alice: clientPod(t, "checkout"), bob: clientPod(t, "reports"), nodes: {Namespace: "kafka", Name: "admin"}},
	}}}
	if err := noteEnvoy(t.Context(), "kafka", "kafka-0"); err != nil {
		t.Fatal(err)
	}
	e.admin = kadm.NewClient(e.client(t, nodes))
	e.reports = e.client(t, bob, kgo.DisableIdempotentWrite(), kgo.MetadataMinAge(50*time.Millisecond), kgo.RecordRetries(0))
	if _, err := kadm.NewClient(e.client(t, alice)).CreateTopic(t.Context(), 3, 3, nil, "orders"); err != nil {
		t.Fatal(err)
	}
	if _, err := e.admin.CreateTopics(t.Context(), 3, 3, nil, "timed", "shop.reports", "manual", "pending"); err != nil {
		t.Fatal(err)
	}
	e.startClients(t)
	return e
}

// kafkaRole returns a Role and a RoleBinding of the same name.
func kafkaRole(namespace, name string, subject rbacv1.Subject, verb string, topics ...string) (*rbacv1.Role, *rbacv1.RoleBinding) {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	role := &rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{"kafka.sluice.dev"}, Resources: []string{"topics"}, ResourceNames: topics, Verbs: []string{verb},
	}}}
	return role, &rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: name}, Subjects: []rbacv1.Subject{subject}}
}

var reportsAccount = rbacv1.Subject{Kind: "ServiceAccount", Namespace: "shop", Name: "reports"}

func deleteBinding(t *testing.T, binding *rbacv1.RoleBinding) {
	t.Helper()
	if err := testCluster.Delete(t.Context(), binding); err != nil {
		t.Fatal(err)
	}
}

// mayWrite produces a record as reports.
func (e *rolesExample) mayWrite(ctx context.Context, topic string) (bool, error) {
	err := e.reports.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte("x")}).FirstErr()
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return false, nil
	}
	return err == nil, err
}

// awaitAccess returns when a write by reports has the wanted result.
func (e *rolesExample) awaitAccess(t *testing.T, topic string, want bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	for {
		may, err := e.mayWrite(ctx, topic)
		if err == nil && may == want {
			return
		}
		if ctx.Err() != nil {
			t.Fatalf("writing to %s: want success: %t, last error: %v", topic, want, err)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func (e *rolesExample) grantAndRevoke(t *testing.T) string {
	t.Helper()
	role, binding := kafkaRole("kafka", "timed", reportsAccount, "write", "timed")
	create(t, role)
	e.awaitAccess(t, "timed", false)
	var granted, revoked []time.Duration
	const rounds = 7
	for range rounds {
		begin := time.Now()
		create(t, binding.DeepCopy())
		e.awaitAccess(t, "timed", true)
		granted = append(granted, time.Since(begin))
		// The brokers learn of a grant one after another, and a denial by the last is no revocation.
		time.Sleep(time.Second)
		begin = time.Now()
		deleteBinding(t, binding)
		e.awaitAccess(t, "timed", false)
		revoked = append(revoked, time.Since(begin))
	}
	slices.Sort(granted)
	slices.Sort(revoked)
	if revoked[0] < removalDelay || revoked[rounds-1] > removalDelay+time.Second {
		t.Errorf("the revocations took %v, want the removal delay and at most a second more", revoked)
	}
	return fmt.Sprintf("the account can produce after a median of %.2f s (at most %.2f s), and is denied %.2f s (%.2f s) after the binding is deleted, with the default delay of 10 s; %d rounds, timed from the API request to the producer's response",
		granted[rounds/2].Seconds(), granted[rounds-1].Seconds(), revoked[rounds/2].Seconds(), revoked[rounds-1].Seconds(), rounds)
}

const stealOrders = `kubectl apply --as team-admin -f - <<EOF
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: steal, namespace: shop}
rules: [{apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders, '*'], verbs: [write, grant]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: steal, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: steal}
subjects: [{kind: ServiceAccount, name: reports}, {kind: Group, name: 'system:serviceaccounts:shop'}]
EOF`

func (e *rolesExample) delegate(t *testing.T) string {
	t.Helper()
	succeeds(t, "kubectl create rolebinding team-admin -n shop --clusterrole admin --user team-admin\nkubectl apply -f ../roles/team.yaml")
	e.awaitAccess(t, "shop.reports", true)
	prints(t, "kubectl events -n shop --for rolebinding/reports", "Applied", "may Write topic shop.reports")
	prints(t, stealOrders, "rolebinding.rbac.authorization.k8s.io/steal")
	prints(t, "kubectl events -n shop --for rolebinding/steal", "NotDelegated")
	fails(t, "sluice can-i produce orders --as deployment/reports -n shop --live", "no: "+reportsPrincipal)
	succeeds(t, "kubectl delete -n shop role/steal rolebinding/steal")
	return "a namespace admin's Role for a delegated prefix works; its Role for another team's topic is accepted by the API server, grants nothing, and gets a `NotDelegated` Event"
}

const faultyRole = `<<EOF
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: faulty, namespace: shop}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [a], verbs: [produce]}
- {apiGroups: [kafka.sluice.dev], resources: [clusters], verbs: [alter]}
EOF`

func (e *rolesExample) sameVerdict(t *testing.T) string {
	t.Helper()
	rules := []string{"acl/invalid-role", "acl/role-outside-kafka-namespace", "acl/broad-role"}
	fails(t, `sluice check --settings <(kubectl get configmap -n sluice-system sluice -o 'jsonpath={.data.settings\.yaml}') - `+faultyRole, rules...)
	succeeds(t, "kubectl apply --dry-run=server -f - "+faultyRole, rules...)
	return "`check` and a server-side dry run report the same three rules"
}

// count returns the number of ACLs and receipts whose topic has a prefix.
func (e *rolesExample) count(ctx context.Context, prefix string) (count int, err error) {
	results, err := e.admin.DescribeACLs(ctx, kadm.NewACLs().Topics().ResourcePatternType(kadm.ACLPatternAny).Allow().AllowHosts().Operations())
	for _, result := range results {
		err = errors.Join(err, result.Err)
		for _, acl := range result.Described {
			if strings.HasPrefix(acl.Name, prefix) {
				count++
			}
		}
	}
	return count, err
}

func (e *rolesExample) awaitCount(t *testing.T, prefix string, want int) {
	t.Helper()
	eventually(t, fmt.Sprintf("Kafka lists %d ACLs for %s*", want, prefix), func(ctx context.Context) error {
		count, err := e.count(ctx, prefix)
		if err == nil && count != want {
			return fmt.Errorf("it lists %d", count)
		}
		return err
	})
}

func writeACL(topic string) *kadm.ACLBuilder {
	return kadm.NewACLs().Topics(topic).ResourcePatternType(kadm.ACLPatternLiteral).Allow(reportsPrincipal).AllowHosts("*").Operations(kadm.OpWrite)
}

func (e *rolesExample) driftAndManualACLs(t *testing.T) string {
	t.Helper()
	if _, err := e.admin.CreateACLs(t.Context(), writeACL("manual")); err != nil {
		t.Fatal(err)
	}
	e.awaitAccess(t, "manual", true)
	role, binding := kafkaRole("kafka", "manual", reportsAccount, "write", "manual", "marker")
	create(t, role)
	create(t, binding)
	prints(t, "kubectl events -n kafka --for rolebinding/manual", "NotOwned")
	deleteBinding(t, binding)
	e.awaitCount(t, "marker", 0)
	e.awaitCount(t, "manual", 1)

	deleted, err := e.admin.DeleteACLs(t.Context(), writeACL("shop.reports"))
	if err != nil || len(deleted) != 1 || len(deleted[0].Deleted) != 1 {
		t.Fatalf("deleted %v: %v", deleted, err)
	}
	e.awaitCount(t, "shop.reports", 4)
	e.awaitAccess(t, "shop.reports", true)
	return "a hand-written ACL survives, also after a binding for the same ACL came and went; a deleted ACL of a Role comes back in the next periodic round"
}

// watchAccess fails the test if reports ever gets the other result on a topic, until stop is called.
func (e *rolesExample) watchAccess(t *testing.T, topic string, want bool) (stop func()) {
	t.Helper()
	var stopped atomic.Bool
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ; !stopped.Load() && t.Context().Err() == nil; time.Sleep(100 * time.Millisecond) {
			if may, err := e.mayWrite(t.Context(), topic); err == nil && may != want {
				t.Errorf("writing to %s: success is %t", topic, may)
				return
			}
		}
	}()
	t.Cleanup(func() { <-done })
	return func() { stopped.Store(true); <-done }
}
