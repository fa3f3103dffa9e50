package apiserver

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// strimziCluster simulates what Strimzi 1.2.0 creates for a broker pool and a controller pool.
func strimziCluster(namespace string) string {
	const labels = "strimzi.io/cluster: orders, strimzi.io/kind: Kafka, strimzi.io/name: orders-kafka"
	const sidecar = "initContainers: [{name: istio-proxy, image: proxyv2, restartPolicy: Always, env: [{name: CA_ADDR, value: 'istiod.istio-system.svc:15012'}]}]"
	port := func(name string, number int) string {
		return fmt.Sprintf("{name: %s, port: %d, targetPort: %[1]s}", name, number)
	}
	pool := func(name, role string, id int, ports string) string {
		return fmt.Sprintf(`{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: %[1]s, namespace: NAMESPACE, labels: {strimzi.io/cluster: orders}},
 spec: {replicas: 1, roles: [%[2]s]}, status: {nodeIds: [%[3]d]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: orders-%[1]s-%[3]d, namespace: NAMESPACE,
  ownerReferences: [{apiVersion: core.strimzi.io/v1, kind: StrimziPodSet, name: orders-%[1]s, uid: "%[3]d", controller: true}],
  labels: {%[4]s, strimzi.io/pool-name: %[1]s, strimzi.io/broker-role: "%[5]t", strimzi.io/controller-role: "%[6]t"}},
 spec: {%[7]s, containers: [{name: kafka, image: "quay.io/strimzi/kafka:1.2.0-kafka-4.3.1", args: [/opt/kafka/kafka_run.sh],
  ports: [{name: tcp-kafkaagent, containerPort: 8443}, %[8]s]}]}}`, name, role, id, labels, role == "broker", role == "controller", sidecar, ports)
	}
	return strings.ReplaceAll(strings.Join([]string{
		`{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: orders, namespace: NAMESPACE}, spec: {kafka: {listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}`,
		pool("data", "broker", 0, "{name: tcp-replication, containerPort: 9091}, {name: tcp-clients, containerPort: 9092}"),
		pool("vote", "controller", 1, "{name: tcp-ctrlplane, containerPort: 9090}"),
		`{apiVersion: v1, kind: Service, metadata: {name: orders-kafka-bootstrap, namespace: NAMESPACE}, spec: {selector: {` + labels + `, strimzi.io/broker-role: "true"}, ports: [` +
			port("tcp-replication", 9091) + "," + port("tcp-clients", 9092) + `]}}`,
		`{apiVersion: v1, kind: Service, metadata: {name: orders-kafka-brokers, namespace: NAMESPACE}, spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {` + labels + `}, ports: [` +
			port("tcp-ctrlplane", 9090) + "," + port("tcp-replication", 9091) + "," + port("tcp-kafkaagent", 8443) + "," + port("tcp-clients", 9092) + `]}}`,
		`{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: sinks, namespace: NAMESPACE}, spec: {replicas: 1, bootstrapServers: "orders-kafka-bootstrap:9092"}}`,
	}, "\n---\n"), "NAMESPACE", namespace)
}

func TestAuditChecksStrimzisOwnConnections(t *testing.T) {
	for _, definition := range istioKinds(t, companionKinds) {
		installKind(t, definition)
	}
	for _, kind := range []string{"Kafka", "KafkaNodePool", "KafkaConnect"} {
		installKind(t, strimziKind(kind))
	}
	namespace, operators := newNamespace(t, inMesh, nil), newNamespace(t, inMesh, nil)
	applyText(t, strimziCluster(namespace))
	markRunning(t, namespace)
	expect := func(when string, want ...string) {
		t.Helper()
		expectOperatorIssues(t, namespace, when, want...)
	}
	expect("without an operator", "audit/operator-unknown x1")

	// Its namespace asks for a sidecar, but the pod was created without one.
	applyText(t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: strimzi, namespace: %s, labels: {strimzi.io/kind: cluster-operator}},
 spec: {containers: [{name: o, image: "quay.io/strimzi/operator:1.2.0", args: [/opt/strimzi/bin/cluster_operator_run.sh], env: [{name: STRIMZI_NAMESPACE, value: %s}]}]}}`, operators, namespace))
	expect("healthy")
	config := adminConfig(t)
	asked(t, "principal kafkaconnect/sinks", namespace, config, "User:ANONYMOUS", 0)
	asked(t, "can-connect kafkaconnect/sinks orders-kafka-bootstrap:9092", namespace, config, "orders-data-0.orders-kafka-brokers", 0)

	applyText(t, fmt.Sprintf(`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: %s}, spec: {mtls: {mode: STRICT}}}`, namespace))
	expect("with STRICT", "mesh/operator-cut-off x1")

	applyText(t, fmt.Sprintf(`{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: clients, namespace: %s}, spec: {rules: [{to: [{operation: {ports: ["9092"]}}]}]}}`, namespace))
	expect("with a policy for clients", "mesh/nodes-cut-off x1", "mesh/operator-cut-off x1")

	// Halfway through a roll, the newest pod bypasses its sidecar and an older one still does not.
	_, controller, _ := strings.Cut(strimziCluster(namespace), "{apiVersion: v1, kind: Pod, metadata: {name: orders-vote-1,")
	controller, _, _ = strings.Cut(controller, "\n---")
	applyText(t, `{apiVersion: v1, kind: Pod, metadata: {name: orders-vote-2, annotations: {traffic.sidecar.istio.io/excludeInboundPorts: "9090"},`+controller)
	markRunning(t, namespace)
	asked(t, "can-connect strimzipodset/orders-data orders-kafka-brokers:9090", namespace, config, "orders-vote excludes port 9090 from its proxy", 1)
}

func TestAuditChecksWhatStrimziDoesNotProtect(t *testing.T) {
	for _, definition := range istioKinds(t, companionKinds) {
		installKind(t, definition)
	}
	for _, kind := range []string{"Kafka", "KafkaNodePool", "KafkaConnect", "KafkaUser"} {
		installKind(t, strimziKind(kind))
	}
	namespace := newNamespace(t, inMesh, nil)
	apply := func(text string) { applyText(t, strings.ReplaceAll(text, "NAMESPACE", namespace)) }
	const unauthenticated = `annotations: {strimzi.io/internal-cluster-security: '{"encryption": {"type": "none"}, "authentication": {"type": "none"}}'}`
	apply(strings.Replace(strimziCluster("NAMESPACE"), "{name: orders, namespace: NAMESPACE}, spec: {kafka: {",
		"{name: orders, namespace: NAMESPACE, "+unauthenticated+"}, spec: {entityOperator: {userOperator: {}}, kafka: {authorization: {type: simple}, ", 1))
	markRunning(t, namespace)
	expect := func(code verdict.Code, want verdict.Severity) {
		t.Helper()
		cluster, err := audit.Read(t.Context(), plane.config, audit.Names{RootNamespace: meshNamespace, Namespaces: []string{namespace}})
		if err != nil {
			t.Fatal(err)
		}
		report, err := audit.Audit(t.Context(), cluster, settings.Default())
		if err != nil {
			t.Fatal(err)
		}
		var got verdict.Severity
		if at := slices.IndexFunc(report.Issues, func(issue audit.Issue) bool { return issue.Code == code }); at >= 0 {
			got = report.Issues[at].Severity
		}
		if got != want {
			t.Errorf("%s has the severity %q, want %q: %+v", code, got, want, report.Issues)
		}
	}
	const open, stopped = "security/strimzi-ports-open", "audit/user-operator-stopped"
	apply(`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: NAMESPACE}, spec: {mtls: {mode: STRICT}}}`)
	expect(open, verdict.Error)
	apply(`{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: nodes, namespace: NAMESPACE},
 spec: {rules: [{from: [{source: {principals: [cluster.local/ns/NAMESPACE/sa/orders-kafka]}}]}]}}`)
	expect(open, "")

	expect(stopped, "")
	apply(`{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: etl, namespace: NAMESPACE, labels: {strimzi.io/cluster: orders}},
 status: {conditions: [{type: NotReady, status: "True", message: "java.lang.RuntimeException: AclCache is not ready!"}]}}`)
	expect(stopped, verdict.Error)
}
