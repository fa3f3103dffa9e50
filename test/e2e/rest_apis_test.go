package e2e

// Proves: examples/rest-apis internal/acl/restapi internal/acl/restserver internal/acl/components companions/rest_api.go

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var provesRESTAPIs = flag.Bool("rest-apis", false, "enables TestRESTAPIs, which must run alone and on make cluster")

const (
	restExample = root + "/examples/rest-apis/README.md"
	connectURL  = "connect.kafka:8083"
	registryURL = "registry.kafka:8080/apis/ccompat/v7"
	// secondTeam copies the example's team and one of its clients.
	secondTeam = `kubectl create namespace billing
kubectl label namespace billing istio-injection=enabled
sed 's/shop/billing/g' ../rest-apis/teams.yaml | kubectl apply -f -
sed '/^metadata: {name: reports/,$d; s/shop/billing/g' clients.yaml | head -n -3 | kubectl apply -f -
kubectl rollout status -n billing deploy/checkout
sluice acl status -n billing --wait`
	// sharedWorker lets the bindings of both teams count on the example's worker.
	sharedWorker = `api=$(kubectl get -n kafka authorizationpolicy connect-rest-api -o jsonpath='{.metadata.annotations.kafka\.sluice\.dev/rest-api}' | sed 's/\["shop"\]/["shop","billing"]/')
kubectl annotate -n kafka authorizationpolicy connect-rest-api --overwrite "kafka.sluice.dev/rest-api=$api"`
)

// restRequest is a method and a URL.
type restRequest string

// statusCodes returns the status code of each request that a Deployment, as NAMESPACE/NAME, makes.
func statusCodes(ctx context.Context, client string, requests ...restRequest) ([]string, error) {
	var script strings.Builder
	for _, request := range requests {
		method, url, _ := strings.Cut(string(request), " ")
		fmt.Fprintf(&script, "curl -s -o /dev/null -w '%%{http_code} ' --max-time 60 --path-as-is --globoff -H 'Content-Type: application/json' -d '{}' -X %s '%s'\n", method, url)
	}
	output, err := attemptScript(ctx, "kubectl exec -i -c client -n "+strings.Replace(client, "/", " deploy/", 1)+" -- sh <<'END'\n"+script.String()+"END\n")
	if codes := strings.Fields(output); err == nil && len(codes) == len(requests) {
		return codes, nil
	}
	return nil, errors.Join(err, errors.New(output))
}

// awaitStatus waits until the sidecar has the current policy, and each request gets a status code.
func awaitStatus(t *testing.T, client, want string, requests ...restRequest) {
	t.Helper()
	eventually(t, client+" gets "+want, func(ctx context.Context) error {
		codes, err := statusCodes(ctx, client, requests...)
		for i, code := range codes {
			if code != want {
				err = errors.Join(err, fmt.Errorf("%s: %s", requests[i], code))
			}
		}
		return err
	})
}

func startRESTExample(t *testing.T) {
	t.Helper()
	reserveExample(t, "-f", root+"/examples/rest-apis/values.yaml")
	t.Cleanup(func() { deleteNamespace(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "billing"}}) })
	repository, tag := image()
	flags := " --set settings.identity.assumeProxy=true --set image.repository=" + repository + " --set image.tag=" + tag + " --wait"
	// One node stands in for the three of examples/identity.
	succeeds(t, "kubectl apply -f namespaces.yaml\nsluice install -f values.yaml"+flags+` 2m
kubectl create configmap cluster -n kafka --from-literal id=q1Sh-9_ISia_zwGINzRvyQ
kubectl apply -n kafka -f ../failover/kafka.yaml
kubectl apply -f clients.yaml
kubectl rollout status -n kafka statefulset/kafka`)
	succeeds(t, "cd ../rest-apis\ntrap 'rm cluster.yaml' EXIT\n"+strings.Replace(documented(t, restExample, "sluice install"), " --wait", flags, 1))
}

func TestRESTAPIs(t *testing.T) {
	if !*provesRESTAPIs {
		t.Skip("run it with make e2e-rest-apis")
	}
	startRESTExample(t)
	const list = "GET " + connectURL + "/connectors"
	awaitStatus(t, "shop/reports", "200", list)
	prints(t, "sluice acl status -n shop", "pending", "istio.io/dry-run")
	prints(t, "sluice audit", "security/rest-api-open", "shadow mode")
	succeeds(t, "sluice who-can read topic shop.orders", "can run a connector there: any pod", "Deployment shop/reports")
	succeeds(t, "sluice can-i delete subject shop.orders-value --as deploy/reports -n shop", "the API is open")

	succeeds(t, documented(t, restExample, "dry-run-"))
	awaitStatus(t, "shop/reports", "403", list, "GET "+registryURL+"/subjects")
	awaitStatus(t, "shop/checkout", "404", "GET "+connectURL+"/connectors/shop.archive", "GET "+registryURL+"/subjects/shop.orders-value/versions")
	succeeds(t, documented(t, restExample, "FileStreamSink"), `"id":`, `"name":"shop.archive"`)
	prints(t, "kubectl exec -n kafka statefulset/connect -- cat /tmp/orders", "hello")
	prints(t, documented(t, restExample, "deploy/reports"), "RBAC: access denied")
	succeeds(t, "sluice who-can read topic shop.orders --live", "can run a connector there: "+checkoutPrincipal+"\n")
	if output, _ := attemptScript(t.Context(), "sluice audit"); strings.Contains(output, "rest-api-open") {
		t.Errorf("the audit still reports an API:\n%s", output)
	}
	if log := succeeds(t, "for server in statefulset/connect deploy/registry; do kubectl logs -n kafka $server; done | { grep -i 'AuthorizationException\\|not authorized' || true; }"); log != "" {
		t.Error("the Role from acl grant --for lacks a permission")
	}

	succeeds(t, sharedWorker+"\n"+secondTeam)
	prints(t, "sluice audit | grep security/", "security/shared-connect-worker", "security/rest-policy-stale")
	t.Run("teams are separate", checkTeamsAreSeparate)
	t.Run("can-i agrees", checkCanIAgreesWithSidecars)
	t.Run("workers forward requests", checkWorkersForward)
	t.Run("final slashes and administrative paths", checkAdminPaths)
	t.Run("a full policy keeps its grants", checkFullPolicy)

	const controller = "kubectl auth can-i --as system:serviceaccount:sluice-system:sluice-rbac-sync -n kafka "
	succeeds(t, controller+"patch authorizationpolicy/connect-rest-api")
	for _, other := range []string{"patch authorizationpolicy/other", "create authorizationpolicy", "delete authorizationpolicy/connect-rest-api"} {
		fails(t, controller+other, "no")
	}
	// The servers keep answering without Kafka, so revocations must not wait for it.
	succeeds(t, "kubectl scale -n kafka statefulset/kafka --replicas 0\nkubectl wait -n kafka pod/kafka-0 --for delete --timeout 3m\nkubectl delete -n shop rolebinding/checkout")
	awaitStatus(t, "shop/checkout", "403", "GET "+connectURL+"/connectors/shop.archive/status", "GET "+registryURL+"/subjects/shop.orders-value/versions")
}

func checkTeamsAreSeparate(t *testing.T) {
	awaitStatus(t, "billing/checkout", "404", "GET "+connectURL+"/connectors/billing.archive")
	succeeds(t, `kubectl exec -n billing deploy/checkout -- curl -sSf -X PUT `+connectURL+`/connectors/billing.archive/config -H 'Content-Type: application/json' \
  -d '{"connector.class": "FileStreamSink", "topics": "billing.orders", "file": "/tmp/invoices"}'`)
	awaitStatus(t, "billing/checkout", "200", "GET "+connectURL+"/connectors/billing.archive/config")
	var denied []restRequest
	for _, request := range []string{
		"GET C/connectors/shop.archive/config", "PUT C/connectors/shop.archive/config", "PUT C/connectors/shop.archive/pause", "DELETE C/connectors/shop.archive",
		"GET C/connectors?expand=info", "POST C/connectors", "PUT C/admin/loggers/root", "POST C/connectors/billing.archive/tasks", "PUT C/connectors/billing.archive/fence",
		"GET C/connectors/billing.a/../shop.archive/config", "GET C/connectors/billing.a/%2e%2e/shop.archive/config", "DELETE C/connectors/billing.a%2F..%2Fshop.archive",
		"DELETE C/connectors/billing.a%2f..%2fshop.archive", "DELETE C/connectors/billing.a%252F..%252Fshop.archive", "DELETE C/connectors/billing.a%5C..%5Cshop.archive",
		"GET C/connectors/billing.a/..;/shop.archive/config", "GET C/connectors/shop.archive;/billing.a", "GET C//connectors/shop.archive/config", "GET C/connectors/shop%2Earchive",
		"GET C/connectors/shop.archive?x=/connectors/billing.a",
		"POST R/subjects/shop.orders-value/versions", "DELETE R/subjects/shop.orders-value", "GET R/subjects/shop.orders-value/versions/1", "GET R/subjects",
		"PUT R/config/billing.orders-value", "PUT R/mode/billing.orders-value", "GET R/contexts/x/subjects/billing.orders-value/versions",
		"GET R/subjects/:.x:billing.orders-value/versions", "GET R/subjects/%3A.%3Ashop.orders-value/versions", "POST R/subjects/billing.orders-value%2F..%2Fshop.orders-value/versions",
		"GET registry.kafka:8080/apis/registry/v3/groups/default/artifacts", "GET R/../../registry/v3/search/artifacts",
	} {
		denied = append(denied, restRequest(strings.NewReplacer(" C/", " "+connectURL+"/", " R/", " "+registryURL+"/").Replace(request)))
	}
	awaitStatus(t, "billing/checkout", "403", denied...)
	awaitStatus(t, "shop/checkout", "200", "GET "+connectURL+"/connectors/shop.archive/config", "GET "+registryURL+"/subjects/shop.orders-value/versions/1")
}

func checkAdminPaths(t *testing.T) {
	const (
		loggers = "GET " + connectURL + "/admin/loggers"
		native  = "GET registry.kafka:8080/apis/registry/v3/search/artifacts"
	)
	awaitStatus(t, "shop/checkout", "200", "GET "+connectURL+"/connectors/shop.archive/config/", "GET "+registryURL+"/subjects/shop.orders-value/versions/")
	succeeds(t, "sluice acl grant read connector '*' --as sa/reports -n shop | kubectl apply -f -")
	awaitStatus(t, "shop/reports", "200", "GET "+connectURL+"/connectors/", "GET "+connectURL+"/connectors/?expand=status")
	awaitStatus(t, "shop/reports", "403", loggers, native)
	succeeds(t, "for path in '/admin/loggers*' '/apis/registry/v3/search/*'; do sluice acl grant read admin-path \"$path\" --as sa/reports -n shop | kubectl apply -f -; done")
	awaitStatus(t, "shop/reports", "200", loggers, loggers+"/", native)
	awaitStatus(t, "shop/reports", "403", "PUT "+connectURL+"/admin/loggers/root", "GET "+registryURL+"/mode", "GET registry.kafka:8080/apis/registry/v3/groups")
	awaitStatus(t, "shop/checkout", "403", loggers, native)
	succeeds(t, "sluice can-i read admin-path /admin/loggers --as deploy/reports -n shop --to "+connectURL, "yes")
}

// checkWorkersForward sends each worker a request that only the leader can serve.
func checkWorkersForward(t *testing.T) {
	succeeds(t, "kubectl scale -n kafka statefulset/connect --replicas 2\nkubectl rollout status -n kafka statefulset/connect")
	awaitStatus(t, "billing/checkout", "404", "DELETE connect-0."+connectURL+"/connectors/billing.absent", "DELETE connect-1."+connectURL+"/connectors/billing.absent")
	prints(t, "kubectl logs -n kafka -l app=connect -c istio-proxy --tail -1 | grep forward=", "DELETE /connectors/billing.absent?forward=")
}

// restRoutes lists the requests that each question of can-i stands for. % is the name.
var restRoutes = map[string][]string{
	"describe connector": {"GET /connectors/%/status", "GET /connectors/%/tasks/0/status", "GET /connectors/%/topics"},
	"read connector":     {"GET /connectors/%", "GET /connectors/%/config", "GET /connectors/%/tasks", "GET /connectors/%/offsets"},
	"write connector":    {"PUT /connectors/%/config", "PATCH /connectors/%/config", "PUT /connectors/%/topics/reset", "PATCH /connectors/%/offsets", "DELETE /connectors/%/offsets"},
	"alter connector":    {"PUT /connectors/%/pause", "PUT /connectors/%/resume", "PUT /connectors/%/stop", "POST /connectors/%/restart", "POST /connectors/%/tasks/0/restart"},
	"delete connector":   {"DELETE /connectors/%"},
	"read subject": {
		"GET /subjects/%/versions", "GET /subjects/%/versions/latest", "GET /subjects/%/versions/1/schema", "GET /subjects/%/versions/1/referencedby",
		"GET /config/%", "POST /subjects/%", "POST /compatibility/subjects/%/versions", "POST /compatibility/subjects/%/versions/1",
	},
	"write subject":  {"POST /subjects/%/versions"},
	"delete subject": {"DELETE /subjects/%", "DELETE /subjects/%/versions/1"},
}

var (
	restClients = []string{"shop/checkout", "shop/reports", "billing/checkout"}
	restNames   = []string{"a", "a-value", "ab-key", "a-b-value", "b.c-value", "billing.a"}
)

// grantAtRandom binds random Roles, and returns once the sidecars enforce them.
func grantAtRandom(t *testing.T, random *rand.Rand) {
	t.Helper()
	pick := func(words ...string) string { return words[random.IntN(len(words))] }
	var script strings.Builder
	for range 15 {
		namespace, name, _ := strings.Cut(pick(restClients...), "/")
		what := pick("read topic", "write topic", "read subject", "write subject", "delete subject", "describe connector", "read connector", "write connector", "alter connector", "delete connector")
		fmt.Fprintf(&script, "sluice acl grant %s '%s' --as sa/%s -n %s\necho ---\n", what, pick(pick(restNames...), "a", "ab", "a*", "a-*", "b.*"), name, namespace)
	}
	succeeds(t, "{\n"+script.String()+"} | kubectl apply -f -\nsluice acl status -n kafka --wait\n"+
		"for resource in subject connector; do sluice acl grant read $resource last --as sa/reports -n shop | kubectl apply -f -; done")
	awaitStatus(t, "shop/reports", "404", "GET "+connectURL+"/connectors/last", "GET "+registryURL+"/subjects/last/versions")
}

func checkCanIAgreesWithSidecars(t *testing.T) {
	random := rand.New(rand.NewPCG(*scenarioSeed, 59))
	grantAtRandom(t, random)
	counts := map[bool]int{}
	for _, client := range restClients {
		var requests []restRequest
		var allowed []bool
		for question, routes := range restRoutes {
			base := map[bool]string{true: registryURL, false: connectURL}[strings.HasSuffix(question, "subject")]
			for _, name := range restNames {
				answer := canIAnswer(t, question+" "+name+" --as "+client)
				for _, route := range routes {
					query := []string{"", "", "?verbose=true", "?x=/a-value/versions"}[random.IntN(4)]
					requests, allowed = append(requests, restRequest(strings.NewReplacer(" ", " "+base, "%", name).Replace(route)+query)), append(allowed, answer)
				}
			}
		}
		codes, err := statusCodes(t.Context(), client, requests...)
		if err != nil {
			t.Fatal(err)
		}
		for i, code := range codes {
			if counts[allowed[i]]++; allowed[i] != (code != "403") || code == "000" || code == "503" {
				t.Errorf("%s: %s got %s, but can-i answered %t", client, requests[i], code, allowed[i])
			}
		}
	}
	if t.Logf("%d requests were allowed and %d denied", counts[true], counts[false]); counts[true] < 50 || counts[true]+counts[false] < 500 {
		t.Error("these are too few to compare")
	}
}

func canIAnswer(t *testing.T, arguments string) bool {
	t.Helper()
	output, err := attemptScript(t.Context(), "sluice can-i "+arguments)
	if exit, failed := errors.AsType[*exec.ExitError](err); err != nil && (!failed || exit.ExitCode() != 1) || strings.Contains(output, "warning") {
		t.Fatalf("can-i %s: %v\n%s", arguments, err, output)
	}
	return err == nil
}
