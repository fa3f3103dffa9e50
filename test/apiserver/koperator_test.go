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

// koperatorCluster simulates what Koperator 0.29.0 creates for two combined KRaft nodes.
func koperatorCluster(namespace string) string {
	const (
		labels = "app: kafka, kafka_cr: orders"
		ports  = "{name: tcp-internal, port: 29092}, {name: tcp-controller, port: 29093}, {name: tcp-plain, port: 9092}"
	)
	all := []string{
		`{apiVersion: kafka.banzaicloud.io/v1, kind: KafkaCluster, metadata: {name: orders, namespace: NAMESPACE}, spec: {kRaft: true,
 cruiseControlConfig: {cruiseControlEndpoint: "balancer:8090"}, brokers: [{id: 0, brokerConfigGroup: all}, {id: 1, brokerConfigGroup: all}],
 brokerConfigGroups: {all: {processRoles: [broker, controller], brokerAnnotations: {sidecar.istio.io/rewriteAppHTTPProbers: "false"}}},
 listenersConfig: {internalListeners: [{name: internal, type: ssl, containerPort: 29092, usedForInnerBrokerCommunication: true},
  {name: controller, type: ssl, containerPort: 29093, usedForControllerCommunication: true}, {name: plain, type: plaintext, containerPort: 9092}]}}}`,
		`{apiVersion: v1, kind: Service, metadata: {name: orders-all-broker, namespace: NAMESPACE}, spec: {selector: {` + labels + `}, ports: [` + ports + `]}}`,
	}
	for id := range 2 {
		all = append(all, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: orders-%[1]d-x7k2p, namespace: NAMESPACE,
  ownerReferences: [{apiVersion: kafka.banzaicloud.io/v1, kind: KafkaCluster, name: orders, uid: "1", controller: true}],
  annotations: {sidecar.istio.io/rewriteAppHTTPProbers: "false", banzaicloud.com/last-applied: '{"metadata": {"generateName": "orders-%[1]d-"}, "spec": {"containers": [{"name": "kafka"}]}}'},
  labels: {%[2]s, brokerId: "%[1]d", isBrokerNode: "true", isControllerNode: "true"}},
 spec: {initContainers: [{name: istio-proxy, image: proxyv2, restartPolicy: Always, env: [{name: CA_ADDR, value: 'istiod.istio-system.svc:15012'}]}],
  containers: [{name: kafka, image: "ghcr.io/adobe/koperator/kafka:2.13-3.9.2", command: [bash, -c, "/opt/kafka/bin/kafka-server-start.sh /config/broker-config"]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: orders-%[1]d, namespace: NAMESPACE}, spec: {selector: {%[2]s, brokerId: "%[1]d"}, ports: [%[3]s, {name: metrics, port: 9020}]}}`,
			id, labels, ports))
	}
	return strings.ReplaceAll(strings.Join(all, "\n---\n"), "NAMESPACE", namespace)
}

func TestAuditChecksKoperatorsOwnConnections(t *testing.T) {
	for _, definition := range istioKinds(t, companionKinds) {
		installKind(t, definition)
	}
	installKind(t, operatorKind("kafka.banzaicloud.io", "KafkaCluster"))
	namespace, operators := newNamespace(t, inMesh, nil), newNamespace(t, inMesh, nil)
	applyText(t, koperatorCluster(namespace))
	markRunning(t, namespace)
	expectOperatorIssues(t, namespace, "without an operator", "audit/operator-unknown x1")

	// Its namespace asks for a sidecar, but the pod was created without one.
	applyText(t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: koperator, namespace: %s, labels: {app.kubernetes.io/name: kafka-operator}},
 spec: {containers: [{name: o, image: "ghcr.io/adobe/koperator:0.29.0", command: [/manager], args: [--cert-manager-namespace=certs, --namespaces=%s]}]}}`, operators, namespace))
	expectOperatorIssues(t, namespace, "healthy")
	asked(t, "can-connect kafkacluster/orders orders-1:29093", namespace, adminConfig(t), "yes", 0)

	applyText(t, fmt.Sprintf(`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: %s}, spec: {mtls: {mode: STRICT}}}`, namespace))
	expectOperatorIssues(t, namespace, "with STRICT", "mesh/operator-cut-off x1")

	applyText(t, fmt.Sprintf(`{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: clients, namespace: %s}, spec: {rules: [{to: [{operation: {ports: ["9092"]}}]}]}}`, namespace))
	expectOperatorIssues(t, namespace, "with a policy for clients", "mesh/nodes-cut-off x1", "mesh/operator-cut-off x1")
}

// expectOperatorIssues compares the errors of an audit, and its notes about operators.
func expectOperatorIssues(t *testing.T, namespace, when string, want ...string) {
	t.Helper()
	cluster, err := audit.Read(t.Context(), plane.config, audit.Names{RootNamespace: meshNamespace, Namespaces: []string{namespace}})
	if err != nil {
		t.Fatal(err)
	}
	report, err := audit.Audit(t.Context(), cluster, settings.Default())
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, issue := range report.Issues {
		if issue.Severity == verdict.Error || issue.Code == verdict.AuditOperatorUnknown {
			got = append(got, fmt.Sprintf("%s x%d", issue.Code, len(issue.Places)))
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) || report.ConnectionsUnread != "" {
		t.Errorf("%s: the audit has %q, want %q\n%s\n%+v", when, got, want, report.ConnectionsUnread, report.Issues)
	}
}
