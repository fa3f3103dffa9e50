package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	manyBindings = 1000
	manyACLs     = 10 * manyBindings
)

// controllerProcess returns the controller's process ID on this machine, where make cluster runs it.
func controllerProcess(t *testing.T) int {
	t.Helper()
	succeeds(t, "kubectl wait -n sluice-system pod -l app.kubernetes.io/name=sluice-rbac-sync --for condition=Ready --timeout 5m")
	id, err := strconv.Atoi(strings.TrimSpace(succeeds(t, `pgrep --full '^/[a-z/]*sluice rbac-sync --config=/config/'`)))
	if err != nil {
		t.Fatal(err)
	}
	return id
}

// metric returns the value of one of the controller's series.
func metric(ctx context.Context, series string) (float64, error) {
	text, err := testCluster.clientset.CoreV1().Services("sluice-system").ProxyGet("http", "sluice-rbac-sync", "http-metrics", "/metrics", nil).DoRaw(ctx)
	found := regexp.MustCompile(`(?m)^sluice_rbac_sync_` + regexp.QuoteMeta(series) + ` (.*)$`).FindSubmatch(text)
	if found == nil {
		return 0, errors.Join(err, fmt.Errorf("no series %s", series))
	}
	return strconv.ParseFloat(string(found[1]), 64)
}

// awaitRounds returns when two more rounds have ended with a result, so that one has started since.
func awaitRounds(t *testing.T, result string) {
	t.Helper()
	first := -1.0
	eventually(t, "rounds end with "+result, func(ctx context.Context) error {
		count, err := metric(ctx, `rounds_total{kafka="kafka",result="`+result+`"}`)
		if err != nil {
			return err
		}
		if first < 0 {
			first = count
		}
		if count < first+2 {
			// A change that declares nothing new starts a round.
			_, err := attemptScript(ctx, "kubectl annotate --overwrite -n kafka role/checkout example.com/touched=$RANDOM")
			return errors.Join(err, errors.New("no round has ended"))
		}
		return nil
	})
}

func manyDelegation() (*rbacv1.Role, *rbacv1.RoleBinding) {
	return kafkaRole("kafka", "many", rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:shop"}, "grant", "many.*")
}

// grantMany creates the bindings without their delegation, so that one change makes all of them count.
func (e *rolesExample) grantMany(t *testing.T) string {
	t.Helper()
	var group errgroup.Group
	group.SetLimit(8)
	for i := range manyBindings {
		topics := make([]string, manyACLs/manyBindings)
		for j := range topics {
			topics[j] = fmt.Sprintf("many.%d.%d", i, j)
		}
		name := fmt.Sprint("many-", i)
		role, binding := kafkaRole("shop", name, rbacv1.Subject{Kind: "ServiceAccount", Name: name}, "read", topics...)
		binding.Labels = map[string]string{"many": "true"}
		group.Go(func() error {
			return errors.Join(testCluster.Create(t.Context(), role), testCluster.Create(t.Context(), binding))
		})
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	awaitEvents(t, "NotDelegated", manyBindings)

	role, binding := manyDelegation()
	create(t, role)
	const added = `changes_total{kafka="kafka",operation="added"}`
	begin := time.Now()
	create(t, binding)
	// The controller counts ACLs once a broker lists them. Polling that list would slow the brokers.
	eventually(t, "the controller has added the ACLs", func(ctx context.Context) error {
		count, err := metric(ctx, added)
		if err == nil && count < manyACLs {
			return errors.New("not yet")
		}
		return err
	})
	took := time.Since(begin)
	e.awaitCount(t, "many.", 2*manyACLs)
	awaitEvents(t, "Applied", manyBindings)

	events := countEvents(t, "")
	before, err := metric(t.Context(), added)
	awaitRounds(t, "success")
	awaitRounds(t, "success")
	after, other := metric(t.Context(), added)
	if err := errors.Join(err, other); err != nil || after != before || countEvents(t, "") != events {
		t.Errorf("idle rounds added %v ACLs and %d Events: %v", after-before, countEvents(t, "")-events, err)
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", controllerProcess(t)))
	peak := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(status)
	if peak == nil {
		t.Fatal(err)
	}
	kilobytes, _ := strconv.Atoi(string(peak[1]))
	return fmt.Sprintf("a broker lists the ACLs of 1,000 bindings and their receipts %.1f s after the delegation that makes them count; the controller's peak RSS is %d MB; idle rounds write no ACL and no Event",
		took.Seconds(), kilobytes*1024/1e6)
}

func countEvents(t *testing.T, reason string) (count int) {
	t.Helper()
	events, err := testCluster.clientset.EventsV1().Events("shop").List(t.Context(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	for _, event := range events.Items {
		if strings.HasPrefix(event.Regarding.Name, "many-") && (reason == "" || event.Reason == reason) {
			count++
		}
	}
	return count
}

func awaitEvents(t *testing.T, reason string, want int) {
	t.Helper()
	eventually(t, "each binding has an Event", func(context.Context) error {
		if count := countEvents(t, reason); count < want {
			time.Sleep(3 * time.Second) // the list is large
			return fmt.Errorf("%d have %s", count, reason)
		}
		return nil
	})
}

func (e *rolesExample) killDuringRound(t *testing.T) string {
	t.Helper()
	defer e.watchAccess(t, "shop.reports", true)()
	process := controllerProcess(t)
	_, binding := manyDelegation()
	deleteBinding(t, binding)
	eventually(t, "the round has removed some ACLs", func(ctx context.Context) error {
		count, err := e.count(ctx, "many.")
		if err == nil && count == 2*manyACLs {
			return errors.New("none yet")
		}
		return err
	})
	if err := syscall.Kill(process, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	left, err := e.count(t.Context(), "many.")
	if err != nil || left == 0 {
		t.Fatalf("the round was not interrupted: %d ACLs are left, %v", left, err)
	}
	begin := time.Now()
	eventually(t, "the controller has removed the rest", func(ctx context.Context) error {
		count, err := e.count(ctx, "many.")
		if err == nil && count > 0 {
			time.Sleep(3 * time.Second) // the list is large
			return fmt.Errorf("%d are left", count)
		}
		return err
	})
	took := time.Since(begin)
	succeeds(t, "kubectl delete --raw /apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings?labelSelector=many >/dev/null")
	return fmt.Sprintf("SIGKILL while it revokes those ACLs; %.0f s later the restarted controller has removed the rest, and other clients kept their access", took.Seconds())
}

// duringOutage declares one grant and one revocation while the controller cannot work, and checks
// that both take effect only after repair. down returns when the controller has noticed.
func (e *rolesExample) duringOutage(t *testing.T, name string, down, repair func()) {
	t.Helper()
	role, revoked := kafkaRole("kafka", name+"-old", reportsAccount, "write", "timed")
	create(t, role)
	create(t, revoked)
	e.awaitAccess(t, "timed", true)
	defer e.watchAccess(t, "shop.reports", true)()
	down()
	role, granted := kafkaRole("kafka", name+"-new", reportsAccount, "write", "pending")
	create(t, role)
	create(t, granted)
	deleteBinding(t, revoked)
	repair()
	e.awaitAccess(t, "pending", true)
	e.awaitAccess(t, "timed", false)
	deleteBinding(t, granted)
	e.awaitAccess(t, "pending", false)
}

// unchanged checks that the changes of duringOutage have not been made.
func (e *rolesExample) unchanged(t *testing.T) {
	t.Helper()
	for topic, want := range map[string]bool{"timed": true, "pending": false} {
		if may, err := e.mayWrite(t.Context(), topic); err != nil || may != want {
			t.Errorf("writing to %s: success is %t, %v", topic, may, err)
		}
	}
}

func (e *rolesExample) forbidList(t *testing.T) string {
	t.Helper()
	const patch = `kubectl patch clusterrole sluice-rbac-sync --type json -p '[{"op": "replace", "path": "/rules/0/resources", "value": [%s]}]'`
	e.duringOutage(t, "forbidden", func() {
		succeeds(t, fmt.Sprintf(patch, `"roles"`))
		awaitRounds(t, "error")
	}, func() {
		awaitRounds(t, "error")
		e.unchanged(t)
		succeeds(t, fmt.Sprintf(patch, `"roles", "rolebindings"`))
	})
	return "rounds fail and prune nothing; it catches up once the permission is back"
}

func (e *rolesExample) cutOffAPIServer(t *testing.T) string {
	t.Helper()
	// The pod's network namespace outlives the controller's container.
	network, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", controllerProcess(t)))
	if err != nil {
		t.Fatal(err)
	}
	defer network.Close()
	rule := fmt.Sprintf("nsenter --net=/proc/%d/fd/%d iptables -t raw %%s OUTPUT -p tcp --dport 443 -j DROP", os.Getpid(), network.Fd())
	e.duringOutage(t, "cut", func() { succeeds(t, fmt.Sprintf(rule, "-I")) }, func() {
		prints(t, "kubectl logs -n sluice-system deploy/sluice-rbac-sync -c rbac-sync --previous", "leader election lost")
		e.unchanged(t)
		succeeds(t, fmt.Sprintf(rule, "-D"))
	})
	return "with its packets to the API server dropped, it loses its Lease and exits without changing an ACL, and catches up afterwards"
}

func (e *rolesExample) stopKafka(t *testing.T) string {
	t.Helper()
	e.producer.nothingLost(t) // it gives up if no broker responds
	e.duringOutage(t, "stopped", func() {
		succeeds(t, "kubectl scale -n kafka statefulset/kafka --replicas 0\nkubectl delete pod -n kafka -l app=kafka --grace-period 5")
	}, func() {
		prints(t, "kubectl events -n kafka --for rolebinding/stopped-new", "NotApplied")
		const failure = "the Roles controller cannot apply the Roles to Kafka cluster kafka"
		prints(t, "sluice verify", failure)
		fails(t, "sluice verify", failure)
		fails(t, "sluice audit", "audit/controller-fails")
		succeeds(t, "kubectl scale -n kafka statefulset/kafka --replicas 3\nkubectl rollout status -n kafka statefulset/kafka")
	})
	succeeds(t, "sluice verify --wait 2m", "the ACLs of Kafka cluster kafka")
	e.producer = e.work(e.run)
	return "a new binding gets a `NotApplied` Event, and `verify` and `audit` fail; when the brokers are back, declared access is intact, and the changes made meanwhile are applied"
}
