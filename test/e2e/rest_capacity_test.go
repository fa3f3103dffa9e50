package e2e

// Proves: internal/acl/restapi internal/acl/kafkaroles/rest.go internal/acl/rbacsync/rest_policy.go

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// writersOf returns a file with the Roles of accounts that each write five topics.
func writersOf(t *testing.T, first, last int) string {
	t.Helper()
	var roles strings.Builder
	for i := first; i <= last; i++ {
		fmt.Fprintf(&roles, `---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: %[1]s, namespace: kafka}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [%[1]s.app.created, %[1]s.app.changed, %[1]s.app.deleted, %[1]s.app.retried, %[1]s.app.audited], verbs: [write]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: %[1]s, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: %[1]s}
subjects: [{kind: ServiceAccount, name: app, namespace: %[1]s}]
`, fmt.Sprintf("team%03d", i))
	}
	file := filepath.Join(t.TempDir(), "writers.yaml")
	if err := os.WriteFile(file, []byte(roles.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// sidecarPeak returns the sum of the peak resident sizes of Envoy and Istio's agent in the registry's sidecar, in MiB.
func sidecarPeak(t *testing.T) (sum int) {
	t.Helper()
	output := succeeds(t, `kubectl exec -n kafka deploy/registry -c istio-proxy -- bash -ec 'for name in envoy pilot-agent; do grep VmHWM /proc/$(pgrep -x $name)/status | tr -dc "0-9\n"; done'`)
	for field := range strings.FieldsSeq(output) {
		kB, err := strconv.Atoi(field)
		if err != nil {
			t.Fatal(err)
		}
		sum += kB
	}
	if sum == 0 {
		t.Fatal("found no process in the sidecar")
	}
	return sum >> 10
}

// keepReading makes the oldest team read its schema until the result is called, which checks each answer.
func keepReading(t *testing.T, request restRequest) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	counts := make(chan map[string]int, 1)
	go func() {
		seen := map[string]int{}
		for ctx.Err() == nil {
			codes, err := statusCodes(ctx, "shop/checkout", request, request, request, request, request)
			if err != nil && ctx.Err() == nil {
				seen[err.Error()]++
			}
			for _, code := range codes {
				seen[code]++
			}
			time.Sleep(300 * time.Millisecond)
		}
		counts <- seen
	}()
	return func() {
		cancel()
		seen := <-counts
		if t.Logf("the oldest team's status codes: %v", seen); len(seen) != 1 || seen["200"] == 0 {
			t.Error("it must always get 200")
		}
	}
}

func checkFullPolicy(t *testing.T) {
	const (
		oldest = "GET " + registryURL + "/subjects/shop.orders-value/versions/1"
		policy = "kubectl get -n kafka authorizationpolicy registry-rest-api -o jsonpath='{.spec}{.metadata.annotations.istio\\.io/dry-run}'"
		count  = policy + " | grep -o 'ns/team[0-9]*/' | sort -u | wc -l"
	)
	awaitStatus(t, "shop/checkout", "200", oldest)
	defer keepReading(t, oldest)()
	t.Logf("the sidecar's peak with a small policy: %d MiB", sidecarPeak(t))
	most, rest := writersOf(t, 1, 400), writersOf(t, 401, 440)
	succeeds(t, "kubectl create -f "+most+" | wc -l")
	prints(t, count, "400")
	prints(t, "sluice audit | grep -A1 rest-policy-full", "% of its capacity")

	// Each change waits for the clock and not for the sidecar, so that old listeners are still draining.
	start, pace := time.Now(), time.NewTicker(6*time.Second)
	defer pace.Stop()
	for i := range 10 {
		if i > 0 {
			<-pace.C
		}
		succeeds(t, fmt.Sprintf("sluice acl grant read subject change%d --as sa/reports -n shop -f ../rest-apis/teams.yaml --cluster kafka/kafka | kubectl apply -f -", i))
	}
	elapsed := time.Since(start)
	awaitStatus(t, "shop/reports", "404", "GET "+registryURL+"/subjects/change9/versions")
	peak := sidecarPeak(t)
	if t.Logf("the sidecar's peak after ten changes in %s: %d MiB", elapsed.Round(time.Second), peak); peak >= 400 {
		t.Error("it must stay under 400 MiB")
	}

	// The oldest Role grows too, which must not cost it what it has.
	added := fmt.Sprintf("shop.more%0200d-value", 1)
	succeeds(t, "kubectl create -f "+rest+" | wc -l")
	prints(t, "sluice can-i write subject team440.app.created-value --principal User:spiffe://cluster.local/ns/team440/sa/app", "the policy is full")
	succeeds(t, `kubectl patch -n shop role checkout --type json -p "[{op: add, path: /rules/0/resourceNames, value: [shop.orders, $(seq -s, -f shop.more%0200g 500)]}]"`)
	prints(t, "sluice acl status -n shop", "the policy is full")
	awaitStatus(t, "shop/checkout", "403", restRequest("GET "+registryURL+"/subjects/"+added+"/versions"))
	fails(t, "sluice can-i write subject "+added+" --as deploy/checkout -n shop", "the policy is full")
	before := succeeds(t, count+"; "+policy+" | sha256sum")
	succeeds(t, "kubectl rollout restart -n sluice-system deploy/sluice-rbac-sync\nkubectl rollout status -n sluice-system deploy/sluice-rbac-sync\n"+
		"sluice acl grant delete connector restarted --as sa/reports -n shop -f ../rest-apis/teams.yaml --cluster kafka/kafka | kubectl apply -f -")
	prints(t, "kubectl get -n kafka authorizationpolicy connect-rest-api -o yaml | grep restarted", "/restarted")
	succeeds(t, count+"; "+policy+" | sha256sum", before)

	// The example's first step applies a full policy, and leaves it enforced.
	step, _, _ := strings.Cut(documented(t, restExample, "sluice install"), "sluice install")
	succeeds(t, "cd ../rest-apis\ntrap 'rm cluster.yaml' EXIT\n"+strings.Replace(step, "teams.yaml", "teams.yaml "+most+" "+rest+" 2>/dev/null", 1), "registry-rest-api configured")
	if strings.HasSuffix(succeeds(t, policy+" | tail -c 10"), "true") {
		t.Error("the policy is back in shadow mode")
	}
	t.Logf("the sidecar's peak in the end: %d MiB", sidecarPeak(t))
}
