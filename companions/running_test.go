package companions_test

import (
	"fmt"
	"strings"
	"testing"
)

// The ways in which a pod can run: its extra labels, its annotations and its extra containers.
var (
	oldSidecar = [3]string{"", "", ", {name: istio-proxy, image: istio/proxyv2:1.30.0}"}
	newSidecar = [3]string{", networking.istio.io/tunnel: http", "", oldSidecar[2]}
	enrolled   = [3]string{"", "ambient.istio.io/redirection: enabled", ""}
	unmeshed   = [3]string{}
)

func runningPod(namespace, name, labels, phase string, as [3]string) string {
	return fmt.Sprintf(`
---
{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: %s, labels: {%s%s}, annotations: {%s}}, status: {phase: %s, podIP: 10.4.0.7},
  spec: {serviceAccountName: billing, containers: [{name: main, image: main}%s]}}
`, name, namespace, labels, as[0], as[1], phase, as[2])
}

const strimziCluster = `{apiVersion: v1, kind: Namespace, metadata: {name: bus, labels: {%s}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: pay, labels: {%s}}}
---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: dual, namespace: bus, labels: {strimzi.io/cluster: log}}, spec: {replicas: 2, roles: [broker, controller]}}
---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: log, namespace: bus}, spec: {kafka: {listeners: [{name: plain, port: 9092, type: %s, tls: false}]}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: billing, namespace: pay}, spec: {template: {spec: {serviceAccountName: billing,
  containers: [{name: app, image: billing, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "%s.bus:9092"}]}]}}}}
`

// wantPolicies checks whether companions restricts the client port, and returns its output.
func wantPolicies(t *testing.T, manifests, context string, strict, allowed bool, says string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	writeFile(t, "in.yaml", manifests)
	writeFile(t, "context.yaml", meshConfig(hbone)+context)
	out, said := sluice(t, "companions --all-clients --context-file context.yaml in.yaml")
	if strings.Contains(out, "kind: PeerAuthentication") != strict || strings.Contains(out, "/ns/pay/sa/billing") != allowed || !strings.Contains(said, says) {
		t.Errorf("want STRICT: %t, the client's principal: %t, and %q\n%s%s", strict, allowed, says, out, said)
	}
	return out
}

func TestRunningBrokersCount(t *testing.T) {
	for name, test := range map[string]struct {
		brokers, client, namespace, phase string
		pod                               [3]string
		policies, rule                    bool
	}{
		"sidecar without the tunnel label": {sidecars, ambient, "bus", "Running", oldSidecar, false, true},
		"sidecar with the tunnel label":    {sidecars, ambient, "bus", "Running", newSidecar, true, true},
		"no client needs the tunnel":       {sidecars, sidecars, "bus", "Running", oldSidecar, true, true},
		"finished pod":                     {sidecars, ambient, "bus", "Failed", oldSidecar, true, true},
		"pod in another namespace":         {sidecars, ambient, "pay", "Running", oldSidecar, true, true},
		"sidecar is still there":           {ambient, ambient, "bus", "Running", oldSidecar, false, false},
		"still ambient":                    {sidecars, sidecars, "bus", "Running", enrolled, false, false},
		"not injected yet":                 {sidecars, sidecars, "bus", "Running", unmeshed, false, false},
		"not enrolled yet":                 {ambient, ambient, "bus", "Running", unmeshed, false, false},
		"enrolled":                         {ambient, ambient, "bus", "Running", enrolled, true, false},
	} {
		says := "restart the brokers first [companions/restart-first]"
		if test.policies {
			says = ""
		}
		for kind, input := range map[string][2]string{
			"StatefulSet": {mixedMesh(test.brokers, test.client), runningPod(test.namespace, "log-0", "app: log", test.phase, test.pod)},
			"Strimzi": {
				fmt.Sprintf(strimziCluster, test.brokers, test.client, "internal", "log-kafka-bootstrap"),
				runningPod(test.namespace, "log-dual-1", "strimzi.io/cluster: log, strimzi.io/kind: Kafka, strimzi.io/name: log-kafka", test.phase, test.pod),
			},
		} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				if out := wantPolicies(t, input[0], input[1], test.policies, test.policies, says); strings.Contains(out, "kind: DestinationRule") != test.rule {
					t.Errorf("want a DestinationRule: %t\n%s", test.rule, out)
				}
			})
		}
	}
}

func TestRunningClientsCount(t *testing.T) {
	client := func(as [3]string) string {
		return strings.Replace(runningPod("pay", "billing-x", "app: billing", "Running", as), "image: main", `image: main, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "log.bus:9092"}]`, 1)
	}
	wantPolicies(t, mixedMesh(sidecars, sidecars), client(unmeshed), false, false, "restart it in the mesh first")
	wantPolicies(t, mixedMesh(sidecars, sidecars), client(oldSidecar), true, true, "")
	wantPolicies(t, mixedMesh(ambient, ambient), client(oldSidecar), false, false, "[companions/no-tunnel]")
}

func TestBrokersThatAdvertiseTheirOwnServices(t *testing.T) {
	brokers := func(client string) string {
		return strings.NewReplacer("replicas: 1", "replicas: 2", "PLAINTEXT://log-0.nodes.bus.svc", "PLAINTEXT://$(NAME).bus.svc",
			"          env:\n", "          env:\n            - {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}\n").Replace(mixedMesh(ambient, client))
	}
	service := func(pod, labels, spec string) string {
		return fmt.Sprintf("---\n{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: bus, labels: {%s}}, "+
			"spec: {%s selector: {statefulset.kubernetes.io/pod-name: %[1]s}, ports: [{name: tcp, port: 9092}]}}\n", pod, labels, spec)
	}
	const skipped = "unless each of them advertises a Service with a cluster IP"
	first := service("log-0", "", "")
	wantPolicies(t, brokers(sidecars), first+service("log-1", "", ""), true, true, "")
	wantPolicies(t, brokers(sidecars), first, false, false, skipped)
	wantPolicies(t, brokers(sidecars), first+service("log-1", "", "clusterIP: None,"), false, false, skipped)
	wantPolicies(t, brokers(ambient), first+service("log-1", "istio.io/use-waypoint: gate", ""), true, false, "waypoint bus/gate")
	wantPolicies(t, fmt.Sprintf(strimziCluster, ambient, sidecars, "cluster-ip", "log-kafka-plain-bootstrap"), "", true, true, "")
	wantPolicies(t, fmt.Sprintf(strimziCluster, ambient, sidecars, "internal", "log-kafka-bootstrap"), "", false, false, skipped)
}
