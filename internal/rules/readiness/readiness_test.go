package readiness_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

const (
	voters = `{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.peers:9093,1@kafka-1.peers:9093"}`
	roles  = `{name: KAFKA_PROCESS_ROLES, value: "broker,controller"}`
	nodes  = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka, namespace: kafka}
spec:
  serviceName: peers
  replicas: 2
  podManagementPolicy: Parallel
  template:
    metadata: {labels: {app: kafka}}
    spec:
      containers:
      - {name: kafka, image: "apache/kafka:4.1.0", env: [` + roles + `, ` + voters + `, {name: KAFKA_LISTENERS, value: "CONTROLLER://:9093,CLIENTS://:9092"}]}
`
)

func TestProbeIsOnlyAddedWhereItCannotBlockAStart(t *testing.T) {
	const publish = "publishNotReadyAddresses: true, "
	service := func(name, spec string) string { return factstest.ServiceOf(name, spec+"selector: {app: kafka}") }
	ofPod := func(name, spec string) string {
		return factstest.ServiceOf(name, spec+"selector: {statefulset.kubernetes.io/pod-name: "+name+"}")
	}
	hidden, published := service("peers", "clusterIP: None, "), service("peers", publish+"clusterIP: None, ")
	brokerOnly := []string{`"broker,controller"`, "broker"}
	dynamic := []string{voters, `{name: KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS, value: "quorum:9093"}`}
	secret := func(name string) string { return "{name: " + name + ", valueFrom: {secretKeyRef: {name: s, key: k}}}" }
	for _, test := range []struct {
		name                     string
		edits                    []string
		services, state, blocked string
	}{
		{"published voters", nil, published, "addable", ""},
		{"hidden voters", nil, hidden, "unpublished", "peers"},
		{"the Service is not among the files", nil, "", "peers", ""},
		{"a Service per voter", []string{".peers:", ":"}, published + ofPod("kafka-0", publish) + ofPod("kafka-1", ""), "unpublished", "kafka-1"},
		{"one voter's Service is not among the files", []string{".peers:", ":"}, published + ofPod("kafka-0", publish), "peers", ""},
		{"a Service without a selector", []string{".peers:", ":"}, ofPod("kafka-0", publish) + factstest.ServiceOf("kafka-1", publish+"type: ExternalName"), "peers", ""},
		{"a dynamic quorum also needs pod names", dynamic, hidden + service("quorum", publish), "unpublished", "peers"},
		{"a dynamic quorum without the governing Service", dynamic, service("quorum", publish), "peers", ""},
		{"a shared Service is not published", dynamic, published + service("quorum", ""), "peers", "quorum"},
		{"unknown voters", []string{voters, secret("KAFKA_CONTROLLER_QUORUM_VOTERS")}, published, "peers", ""},
		{"unknown roles", []string{roles, secret("KAFKA_PROCESS_ROLES")}, hidden, "unpublished", "peers"},
		{"OrderedReady", []string{"Parallel", "OrderedReady"}, published, "ordered", ""},
		{"OrderedReady, scaled down", []string{"Parallel", "OrderedReady", "replicas: 2", "replicas: 1"}, published, "ordered", ""},
		{"a single node needs its own name", []string{"Parallel", "OrderedReady", "replicas: 2", "replicas: 1", ",1@kafka-1.peers:9093", ""}, hidden, "unpublished", "peers"},
		{"a single node on localhost", []string{"replicas: 2", "replicas: 1", "kafka-0.peers:9093,1@kafka-1.peers", "localhost"}, "", "addable", ""},
		{"brokers without a vote", append([]string{"Parallel", "OrderedReady"}, brokerOnly...), "", "addable", ""},
		{"a Deployment that surges", append([]string{"StatefulSet", "Deployment"}, brokerOnly...), "", "rollout", ""},
		{"a Deployment with Recreate", append([]string{"StatefulSet", "Deployment", "replicas: 2", "strategy: {type: Recreate}"}, brokerOnly...), "", "addable", ""},
		{"probes are not rewritten", []string{"{labels:", `{annotations: {sidecar.istio.io/rewriteAppHTTPProbers: "false"}, labels:`}, published, "proxy", ""},
		{"a listener on localhost", []string{"CLIENTS://:", "CLIENTS://localhost:"}, published, "port", ""},
		{"a listener on a DNS name", []string{"CONTROLLER://:", "CONTROLLER://kafka-0.peers:"}, published, "port", ""},
		{"a Job", []string{"apps/v1", "batch/v1", "StatefulSet", "Job"}, "", "", ""},
		{"a readiness probe", []string{"env:", "readinessProbe: {tcpSocket: {port: 9092}}, env:"}, "", "", ""},
		{"a startup probe", []string{"env:", "startupProbe: {tcpSocket: {port: 9092}}, env:"}, "", "", ""},
		{"a readiness gate", []string{"containers:", "readinessGates: [{conditionType: in-sync}]\n      containers:"}, "", "", ""},
		{"a neighbor probes the broker", []string{"containers:", "containers:\n      - {name: agent, image: a, readinessProbe: {tcpSocket: {port: 9092}}}"}, "", "", ""},
		{"a neighbor probes itself", []string{"containers:", "containers:\n      - {name: agent, image: a, readinessProbe: {tcpSocket: {port: 5556}}}"}, published, "addable", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			w, _ := factstest.Recognised(t, strings.NewReplacer(test.edits...).Replace(nodes))
			got := factstest.SheetOf(t, policies.Facts(t.Context(), w, factstest.Described(t, test.services)), facts.Subject("broker"))
			if got["missing_probe"] != test.state || got["unpublished_services"] != test.blocked || test.state == "addable" && got["probe_port"] != 9092 {
				t.Errorf("got %q, Services %q, port %v; want %q, Services %q", got["missing_probe"], got["unpublished_services"], got["probe_port"], test.state, test.blocked)
			}
		})
	}
}
