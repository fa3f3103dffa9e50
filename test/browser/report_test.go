package browser

import (
	"fmt"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// hostile is markup that could occur in an object's name or a message.
const hostile = `<script>document.title = "taken"</script><img src="http://127.0.0.1:9/x" onerror="document.title='taken'">`

// sample is an audit with everything that a page can show.
func sample() *audit.Report {
	long := strings.Repeat("a-broker-with-a-long-name-", 8) + "0"
	pod := func(name string) audit.Pod {
		return audit.Pod{
			Object: verdict.Object{APIVersion: "v1", Kind: "Pod", Namespace: "events", Name: name},
			Owner:  "StatefulSet zookeeper", Runs: []string{"zookeeper (bitnami-zookeeper)"}, Mesh: "sidecar", Sidecar: "native",
			Summary: "hold-application/set quorum-listen/flipped service-links/disabled",
		}
	}
	well, unseen, found, odd := pod("zookeeper-0"), pod("zookeeper-1"), pod(long), pod("zookeeper-2")
	well.Owner = "StatefulSet observers"
	found.Identity = &audit.Identity{Listeners: []string{"CLIENTS:9092", "CONTROLLER:9093"}, PluginVersion: "0.1.0", Secret: "older"}
	unseen.Summary, unseen.Mesh, unseen.Sidecar = "", "none", "none"
	unseen.Problems = []audit.Problem{
		{Code: "audit/not-injected", Severity: verdict.Error, Message: "the pod has no sidecar, although its namespace enables injection; restart it"},
		{Code: "audit/not-seen", Severity: verdict.Warning, Message: "Sluice did not see this pod when it was created; restart it"},
	}
	found.Findings = []verdict.Finding{{
		Rule: "security/heap-exceeds-memory-limit", Severity: verdict.Error, Path: "spec.containers[0].env[" + strings.Repeat("1", 60) + "].value",
		Message: "the 4 GiB heap exceeds the container's 2 GiB memory limit, so the broker will be OOM-killed",
	}, {Rule: "mesh/host-port", Severity: verdict.Info, Path: "spec.containers[0].ports[0].hostPort", Message: "the hostPort bypasses the sidecar"}}
	odd.Problems = []audit.Problem{{Code: "audit/not-sent", Severity: verdict.Warning, Message: hostile}}
	report := &audit.Report{
		Cluster: "https://127.0.0.1:6443", Time: time.Date(2026, 11, 3, 9, 5, 0, 0, time.UTC), Meshes: []audit.Mesh{{Revision: "default", Version: "1.31.1"}},
		Namespaces: []audit.Namespace{{Name: "events", Mesh: "sidecar (istio-injection=enabled)", Mode: "enforce", Pods: 4, PodModes: audit.ModeCounts{Sidecar: 3, None: 1}}},
		Pods:       []audit.Pod{found, well, unseen, odd},
		Webhooks: []audit.Webhook{
			{Configuration: "aa-sluice", Name: "mutate.sluice.dev", Kind: "mutating", TimeoutSeconds: 2, FailurePolicy: "Ignore", Ours: true},
			{Configuration: "istio-sidecar-injector", Name: "rev.namespace.sidecar-injector.istio.io", Kind: "mutating", TimeoutSeconds: 10, FailurePolicy: "Fail"},
		},
		Problems: []audit.Problem{{Code: "audit/time-outs", Severity: verdict.Warning, Message: "these webhooks' timeouts total 44 seconds, but the API server gives up after 34"}},
	}
	report.Connections = []audit.Connection{
		{From: client("shop", "checkout"), To: "kafka.events:9093", Server: brokers("events"), Answer: mesh.No, Because: "checkout's sidecar sends Istio mTLS, but kafka has no sidecar", Fix: "a DestinationRule with tls.mode DISABLE for kafka"},
		{From: client("shop", long), To: hostile, Server: brokers("events"), Answer: mesh.Unknown, Because: hostile},
		{From: client("shop", "billing"), To: "kafka.events:9092", Server: brokers("events"), Answer: mesh.Yes, Principal: "User:spiffe://cluster.local/ns/shop/sa/" + long},
	}
	report.Flows = oddFlows()
	report.Conclude()
	return report
}

func client(namespace, name string) verdict.Object {
	return verdict.Object{APIVersion: "apps/v1", Kind: "Deployment", Namespace: namespace, Name: name}
}

func brokers(namespace string) verdict.Object {
	return verdict.Object{APIVersion: "apps/v1", Kind: "StatefulSet", Namespace: namespace, Name: "kafka"}
}

// fleet returns a report on a hundred workloads, a tenth of which have findings.
func fleet() *audit.Report {
	one := sample()
	report := &audit.Report{Cluster: one.Cluster, Time: one.Time, Meshes: one.Meshes, Webhooks: one.Webhooks}
	for team := range 50 {
		namespace := fmt.Sprintf("team-%02d", team)
		for _, name := range []string{"kafka", "zookeeper"} {
			for ordinal := range 3 {
				pod := one.Pods[1]
				pod.Object.Namespace, pod.Object.Name, pod.Owner = namespace, fmt.Sprint(name, "-", ordinal), "StatefulSet "+name
				if team%5 == 0 && name == "kafka" {
					pod.Findings = []verdict.Finding{
						{Rule: "mesh/app-before-proxy", Severity: verdict.Error, Object: pod.Object, Path: "metadata.annotations", Message: "kafka can start before istio-proxy, and then has no network"},
						{Rule: "quorum/disruption-budget", Severity: verdict.Warning, Object: pod.Object, Path: "metadata.labels", Message: "without a PodDisruptionBudget, a node drain can evict two brokers at once"},
					}
				}
				report.Pods = append(report.Pods, pod)
			}
		}
		for n := range 20 {
			one := audit.Connection{From: client(namespace, fmt.Sprint("worker-", n)), To: "kafka:9092", Server: brokers(namespace), Answer: mesh.Yes, Principal: "User:ANONYMOUS"}
			if team%10 == 0 && n == 0 {
				one.Answer, one.Because = mesh.No, "AuthorizationPolicy clients does not allow this client"
			}
			report.Connections = append(report.Connections, one)
		}
		report.Namespaces = append(report.Namespaces, audit.Namespace{Name: namespace, Mesh: "sidecar (istio-injection=enabled)", Mode: "enforce", Pods: 6, PodModes: audit.ModeCounts{Sidecar: 6}})
	}
	report.Conclude()
	return report
}
