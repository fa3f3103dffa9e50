package strimzi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
)

const twoPools = `
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: hot, namespace: bus, labels: {strimzi.io/cluster: orders, tier: hot, app.kubernetes.io/version: "7"}}
spec: {replicas: 2, roles: [broker], template: {pod: {metadata: {labels: {own: "yes"}}}}}
status: {nodeIds: [4, 7]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: quorum, namespace: bus, labels: {strimzi.io/cluster: orders}}
spec: {replicas: 1, roles: [controller]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: other, namespace: bus, labels: {strimzi.io/cluster: payments}}
spec: {replicas: 1, roles: [broker]}
`

func describe(t *testing.T, kind, spec, context string) (*strimzi.Model, surroundings.Surroundings) {
	t.Helper()
	version := "v1"
	if strings.Contains(spec, "zookeeper") || strings.Contains(spec, "version") {
		version = "v1beta2"
	}
	resource := factstest.Read(t, fmt.Sprintf("{apiVersion: kafka.strimzi.io/%s, kind: %s, metadata: {name: orders}, spec: %s}", version, kind, spec))
	around := factstest.Described(t, context)
	return strimzi.Describe(t.Context(), surroundings.Object{Root: resource.Root}, "bus", around), around
}

func addresses(targets []operated.Target) string {
	var all []string
	for _, to := range targets {
		all = append(all, fmt.Sprintf("%s:%d", strings.TrimSuffix(to.Host, ".bus.svc"), to.Port))
	}
	return strings.Join(all, " ")
}

func TestServicesSelectTheirPodsOnStrimzisPorts(t *testing.T) {
	m, _ := describe(t, "Kafka", `{kafka: {listeners: [{name: plain, port: 9092, type: internal}, {name: edge, port: 9095, type: cluster-ip}]}}`, twoPools)
	var got []string
	for _, service := range append(m.Services(), m.BrokerServices()...) {
		line := []string{service.Root.At("metadata", "name").Text()}
		for _, port := range service.Root.At("spec", "ports").Items() {
			line = append(line, port.Get("name").Text()+"="+port.Get("port").Value)
		}
		for _, g := range m.Groups {
			if surroundings.Serves(service, g.Pod.At("metadata", "labels")) {
				line = append(line, ">"+g.Pool)
			}
		}
		got = append(got, strings.Join(line, " "))
	}
	want := []string{
		"orders-kafka-bootstrap tcp-replication=9091 tcp-clients=9092 >hot",
		"orders-kafka-brokers tcp-ctrlplane=9090 tcp-replication=9091 tcp-kafkaagent=8443 tcp-clients=9092 >hot >quorum",
		"orders-kafka-edge-bootstrap tcp-edge=9095 >hot",
		"orders-hot-edge-4 tcp-edge=9095",
		"orders-hot-edge-7 tcp-edge=9095",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestAPoolsTemplateReplacesThatOfTheKafka(t *testing.T) {
	m, _ := describe(t, "Kafka", `{kafka: {template: {pod: {metadata: {labels: {shared: "yes"}}}}}}`, twoPools)
	for i, want := range []map[string]string{
		{"own": "yes", "shared": "", "tier": "hot", "app.kubernetes.io/version": "", "strimzi.io/pool-name": "hot", "strimzi.io/controller-role": "false"},
		{"own": "", "shared": "yes", "tier": "", "strimzi.io/broker-role": "false"},
	} {
		for label, value := range want {
			if got := m.Groups[i].Pod.At("metadata", "labels", label).Text(); got != value {
				t.Errorf("pool %s has %s=%q, want %q", m.Groups[i].Pool, label, got, value)
			}
		}
	}
}

func TestEachComponentConnectsToItsTargets(t *testing.T) {
	const brokers = "orders-kafka-bootstrap:9091 orders-hot-4.orders-kafka-brokers:9091"
	m, around := describe(t, "Kafka", `{kafka: {}, entityOperator: {userOperator: {}}, kafkaExporter: {}}`, twoPools)
	got := map[string]string{"operator": addresses(m.OperatorTargets(t.Context(), around))}
	for _, g := range m.Groups {
		got[g.Workload.Name] = addresses(m.Targets(g))
	}
	want := map[string]string{
		"orders-hot":             "orders-quorum-0.orders-kafka-brokers:9090 orders-hot-4.orders-kafka-brokers:9091",
		"orders-quorum":          "", // a single controller has no peer
		"orders-entity-operator": brokers,
		"orders-kafka-exporter":  brokers,
		"operator":               brokers + " orders-quorum-0.orders-kafka-brokers:9090 orders-hot-4.orders-kafka-brokers:8443 orders-quorum-0.orders-kafka-brokers:8443",
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got\n%v\nwant\n%v", got, want)
	}
}

func TestOlderOperatorsDoNotConnectToControllers(t *testing.T) {
	for spec, want := range map[string]string{
		`{kafka: {version: 3.9.0}}`:                        "",
		`{kafka: {replicas: 3}, zookeeper: {replicas: 3}}`: "orders-zookeeper-0.orders-zookeeper-nodes:2181",
	} {
		m, around := describe(t, "Kafka", spec, "")
		if got := addresses(m.OperatorTargets(t.Context(), around)); strings.Contains(got, ":9090") || !strings.Contains(got, ":8443") || !strings.Contains(got, want) {
			t.Errorf("%s: the operator connects to %s", spec, got)
		}
	}
}

func TestMissingRolesAreAssumed(t *testing.T) {
	brokersOnly, _, _ := strings.Cut(twoPools, "---")
	m, _ := describe(t, "Kafka", `{kafka: {}}`, brokersOnly)
	if len(m.Groups) != 2 || !m.Groups[1].Assumed || !m.Groups[1].Controller || m.Groups[1].Broker {
		t.Fatalf("groups: %+v", m.Groups)
	}
	for pod, want := range map[string][2]bool{"orders-hot-7": {true, false}, "orders-hot-5": {false, false}, "orders-quorum-0": {false, true}, "web-0": {false, false}} {
		if got := [2]bool{m.HasPod(m.Groups[0], pod), m.HasPod(m.Groups[1], pod)}; got != want {
			t.Errorf("%s belongs to %v, want %v", pod, got, want)
		}
	}
}

func TestAdvertisedAddresses(t *testing.T) {
	for listener, want := range map[string]string{
		`type: internal`:     "orders-hot-4.orders-kafka-brokers.bus.svc:9094",
		`type: cluster-ip`:   "orders-hot-edge-4.bus.svc:9094",
		`type: loadbalancer`: "${?}:9094",
		`type: cluster-ip, configuration: {advertisedHostTemplate: "{nodePodName}.example.org", advertisedPortTemplate: "443"}`:                                      "orders-hot-4.example.org:443",
		`type: cluster-ip, configuration: {advertisedHostTemplate: example.org, advertisedPortTemplate: "30000 + ({nodeId} - 1) * 10"}`:                              "example.org:30030",
		`type: ingress, configuration: {advertisedHostTemplate: "b{nodeId}.example.org"}`:                                                                            "b4.example.org:443",
		`type: nodeport, configuration: {advertisedPortTemplate: "1", brokers: [{broker: 0, advertisedHost: a}, {broker: 4, advertisedHost: b, advertisedPort: 2}]}`: "b:2",
	} {
		m, _ := describe(t, "Kafka", `{kafka: {listeners: [{name: edge, port: 9094, `+listener+`}]}}`, twoPools)
		if got := m.Advertised(m.Groups[0], listenerPort(m), nil); got != want {
			t.Errorf("%s: advertises %q, want %q", listener, got, want)
		}
	}
	for _, template := range []string{"9000 / 2", "os.Exit(1)", "((", "70000", "{podName}"} {
		m, _ := describe(t, "Kafka", `{kafka: {listeners: [{name: edge, port: 9094, type: cluster-ip, configuration: {advertisedPortTemplate: "`+template+`"}}]}}`, twoPools)
		if _, port, _ := strings.Cut(m.Advertised(m.Groups[0], listenerPort(m), nil), ":"); strings.ContainsAny(port, "0123456789") {
			t.Errorf("%s gives port %s", template, port)
		}
	}
}

func TestClientResourcesHaveTheirOwnAccounts(t *testing.T) {
	for kind, want := range map[string]string{"KafkaConnect": "orders-connect", "KafkaMirrorMaker2": "orders-mirrormaker2", "KafkaBridge": "orders-bridge"} {
		if m, _ := describe(t, kind, "{replicas: 1}", ""); m.Groups[0].Pod.At("spec", "serviceAccountName").Text() != want {
			t.Errorf("%s does not run as %s", kind, want)
		}
	}
}

func TestWhichResourcesAnOperatorManages(t *testing.T) {
	kafka := factstest.Read(t, "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: orders, labels: {shard: a}}}").Root
	for env, want := range map[string]bool{
		``: true,
		`{name: STRIMZI_NAMESPACE, value: "web, bus"}`:                                                                  true,
		`{name: STRIMZI_NAMESPACE, value: web}`:                                                                         false,
		`{name: STRIMZI_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}`:                             false,
		`{name: STRIMZI_NAMESPACE, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['olm.targetNamespaces']"}}}`: true,
		`{name: STRIMZI_NAMESPACE, valueFrom: {configMapKeyRef: {name: a, key: b}}}`:                                    false,
		`{name: STRIMZI_CUSTOM_RESOURCE_SELECTOR, value: shard=a}`:                                                      true,
		`{name: STRIMZI_CUSTOM_RESOURCE_SELECTOR, value: shard=b}`:                                                      false,
	} {
		pod := factstest.Read(t, `{apiVersion: v1, kind: Pod, metadata: {name: o, namespace: operators, annotations: {olm.targetNamespaces: bus}},
 spec: {containers: [{name: o, args: [/opt/strimzi/bin/cluster_operator_run.sh], env: [`+env+`]}]}}`)
		if got := strimzi.ReadOperator(surroundings.Object{Root: pod.Root}, "").Manages(kafka, "bus"); got != want {
			t.Errorf("with %s it manages the resource: %t", env, got)
		}
	}
}

// listenerPort returns the port of the last listener.
func listenerPort(m *strimzi.Model) *operated.Port {
	ports := m.Ports(m.Groups[0])
	return &ports[len(ports)-1]
}
