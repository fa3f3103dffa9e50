package e2e

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// removalDelay is the default of rbacSync.removalDelay.
const removalDelay = 10 * time.Second

// ledger holds the objects that let reports write transactions: a Role, its binding, and the two of
// the delegation.
var ledger = []string{`kind: Role
metadata: {name: ledger, namespace: shop}
rules: [{apiGroups: [kafka.sluice.dev], resources: [topics, transactionalids], resourceNames: [ledger], verbs: [write]}]`,
	`kind: RoleBinding
metadata: {name: ledger, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ledger}
subjects: [{kind: ServiceAccount, name: reports}]`,
	`kind: Role
metadata: {name: ledger, namespace: kafka}
rules: [{apiGroups: [kafka.sluice.dev], resources: [topics, transactionalids], resourceNames: [ledger], verbs: [grant]}]`,
	`kind: RoleBinding
metadata: {name: ledger, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ledger}
subjects: [{kind: Group, name: 'system:serviceaccounts:shop'}]`,
}

func withRBAC(command string, objects ...string) string {
	const header = "---\napiVersion: rbac.authorization.k8s.io/v1\n"
	return command + " -f - <<'EOF'\n" + header + strings.Join(objects, "\n"+header) + "\nEOF"
}

func commitRecord(ctx context.Context, producer *kgo.Client) error {
	if err := producer.BeginTransaction(); err != nil {
		return err
	}
	if err := producer.ProduceSync(ctx, &kgo.Record{Topic: "ledger", Value: []byte("x")}).FirstErr(); err != nil {
		return err
	}
	return producer.EndTransaction(ctx, kgo.TryCommit)
}

func (e *rolesExample) replaceObjects(t *testing.T) string {
	t.Helper()
	if _, err := e.admin.CreateTopic(t.Context(), 3, 3, nil, "ledger"); err != nil {
		t.Fatal(err)
	}
	succeeds(t, withRBAC("kubectl apply", ledger...))
	e.awaitCount(t, "ledger", 2)
	e.awaitAccess(t, "ledger", true)
	producer := e.client(t, bob, kgo.TransactionalID("ledger"), kgo.ProducerLinger(0))
	var commits atomic.Int64
	failed := make(chan error, 1)
	go func() {
		for ; ; time.Sleep(20 * time.Millisecond) {
			if err := commitRecord(t.Context(), producer); err != nil {
				failed <- err
				return
			}
			commits.Add(1)
		}
	}()
	keepsCommitting := func(after string) {
		before := commits.Load()
		eventually(t, "a commit after "+after, func(context.Context) error {
			select {
			case err := <-failed:
				t.Fatalf("the producer failed after %s: %v", after, err)
			default:
			}
			if commits.Load() <= before+1 {
				return fmt.Errorf("%d commits", before)
			}
			return nil
		})
	}
	keepsCommitting("the start")
	removed, err := metric(t.Context(), `changes_total{kafka="kafka",operation="removed"}`)
	if err != nil {
		t.Fatal(err)
	}
	for _, objects := range [][]string{ledger[:1], ledger[1:2], ledger[2:], ledger} {
		succeeds(t, withRBAC("kubectl replace --force", objects...))
		keepsCommitting("kubectl replace")
		// With a gap, the controller certainly sees that the objects are gone.
		succeeds(t, withRBAC("kubectl delete", objects...)+"\nsleep 2\n"+withRBAC("kubectl apply", objects...))
		keepsCommitting("a gap of 2 s")
	}
	time.Sleep(removalDelay + time.Second)
	keepsCommitting("the removal delay")
	if now, err := metric(t.Context(), `changes_total{kafka="kafka",operation="removed"}`); err != nil || now != removed {
		t.Errorf("the controller removed %v ACLs: %v", now-removed, err)
	}

	succeeds(t, withRBAC("kubectl delete", ledger[3]))
	begin := time.Now()
	// Other changes keep starting rounds.
	for len(failed) == 0 && time.Since(begin) < removalDelay-2*time.Second {
		succeeds(t, "kubectl annotate --overwrite -n kafka role/checkout example.com/touched=$RANDOM; sleep 0.5")
	}
	select {
	case err = <-failed:
	case <-time.After(waitTimeout):
	}
	took := time.Since(begin)
	if err == nil || !strings.Contains(err.Error(), "AUTHORIZATION_FAILED") || took > removalDelay+time.Second {
		t.Errorf("%s after the revocation, the producer has the error %v", took, err)
	}
	succeeds(t, withRBAC("kubectl delete", ledger[:3]...))
	return fmt.Sprintf("a transactional producer commits %d transactions without an error through `kubectl replace --force` of its Role, its binding, its delegation and all of them, and through gaps of 2 s; "+
		"it is denied %.2f s after the delegation is deleted, while other Roles keep changing", commits.Load(), took.Seconds())
}

func (e *rolesExample) cutOff(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile(root + "/docs/runbooks.md")
	found := regexp.MustCompile("(?s)## Cut off an account\n.*?```yaml\napiVersion: [^\n]*\n(.*?)```").FindSubmatch(page)
	if found == nil {
		t.Fatalf("the runbook has no Role: %v", err)
	}
	role := strings.ReplaceAll(string(found[1]), "checkout", "reports")
	succeeds(t, withRBAC("kubectl apply", role))
	begin := time.Now()
	e.awaitAccess(t, "shop.reports", false)
	took := time.Since(begin)
	succeeds(t, withRBAC("kubectl delete", role))
	e.awaitAccess(t, "shop.reports", true)
	return fmt.Sprintf("[the runbook's Deny](../docs/runbooks.md#cut-off-an-account) stops the account %.2f s after `kubectl apply` returns, and deleting it restores access", took.Seconds())
}
