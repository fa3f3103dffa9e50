package pods_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestUnreachableMembers(t *testing.T) {
	const strict = "apiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: default}\nspec: {mtls: {mode: STRICT}}\n---\n"
	service := func(name, spec string) string {
		return fmt.Sprintf("apiVersion: v1\nkind: Service\nmetadata: {name: %s}\nspec: {selector: {app: zk}, %s}\n---\n", name, spec)
	}
	headless := service("zk", "clusterIP: None, ports: [{port: 2181}, {port: 2888}, {port: 3888}, {port: 9093}]")
	narrow := service("zk", "clusterIP: None, ports: [{port: 2181}]")
	servers := func(hosts ...string) string {
		var all []string
		for i, host := range hosts {
			all = append(all, fmt.Sprintf("server.%d=%s:2888:3888;2181", i+1, host))
		}
		return `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_SERVERS, value: "` + strings.Join(all, " ") + `"}]}`
	}
	node := func(roles, property, value string) string {
		return fmt.Sprintf(`{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: %q}, {name: KAFKA_LISTENERS, value: "CONTROLLER://:9093,CLIENTS://:9092"}, {name: %s, value: %q}]}`, roles, property, value)
	}
	voters := func(hosts ...string) string {
		var all []string
		for i, host := range hosts {
			all = append(all, fmt.Sprintf("%d@%s", i, host))
		}
		return node("broker,controller", "KAFKA_CONTROLLER_QUORUM_VOTERS", strings.Join(all, ","))
	}
	tests := []struct{ name, containers, state, member, why string }{
		{"names of pods", servers("zk-0.zk", "zk-1.zk", "zk-2.zk"), strict + headless, "", ""},
		{"fully qualified pod names", servers("zk-0.zk.kafka.svc.cluster.local", "zk-1.zk.kafka.svc.cluster.local"), strict + headless, "", ""},
		{"localhost", servers("zk-0.zk", "localhost", "zk-2.zk"), "", "localhost:2888", "loopback"},
		{"loopback address", servers("zk-0.zk", "127.0.0.1"), "", "127.0.0.1:2888", "loopback"},
		{"one server on localhost", servers("localhost"), "", "", ""},
		{"all servers in one pod", servers("localhost", "zk-1.zk") + ", " + strings.Replace(servers("localhost", "zk-1.zk"), "name: zk", "name: zk2", 1), "", "", ""},
		{"ZooKeeper's own entry", servers("0.0.0.0", "zk-1.zk"), "", "", ""},
		{"pod IP", servers("10.0.0.7", "zk-1.zk"), strict, "10.0.0.7:2888", "address"},
		{"pod IP without STRICT", servers("10.0.0.7", "zk-1.zk"), "", "", ""},
		{"Service IP", servers("10.96.0.7", "zk-1.zk"), strict + service("zk-0", "clusterIP: 10.96.0.7"), "", ""},
		{"secondary Service IP", servers("192.0.2.7", "zk-1.zk"), strict + service("zk-0", "clusterIP: 10.96.0.7, externalIPs: [192.0.2.7]"), "", ""},
		{"names under another Service", servers("zk-0.zookeeper", "zk-1.zookeeper"), "", "zk-0.zookeeper:2888", "subdomain"},
		{"fully qualified names under another Service", servers("zk-0.zookeeper.kafka.svc", "zk-1.zookeeper.kafka.svc"), "", "zk-0.zookeeper.kafka.svc:2888", "subdomain"},
		{"names in another namespace", servers("zk-0.zookeeper.other", "zk-1.zookeeper.other.svc"), "", "", ""},
		{"names of Services in this namespace", servers("zk-0.kafka", "zk-1.kafka.svc"), "", "", ""},
		{"names of another StatefulSet's pods", servers("quorum-0.zookeeper", "zk-main.zookeeper"), "", "", ""},
		{"a Service without the ports", servers("zk-0.zk", "zk-1.zk"), strict + narrow, "zk-0.zk:2888", "service-port"},
		{"Service without the ports, not STRICT", servers("zk-0.zk", "zk-1.zk"), narrow, "", ""},
		{"second Service has the ports", servers("zk-0.zk", "zk-1.zk"), strict + narrow + service("more", "clusterIP: None, ports: [{port: 2888}, {port: 3888}]"), "", ""},
		{"second Service has a cluster IP", servers("zk-0.zk", "zk-1.zk"), strict + narrow + service("more", "ports: [{port: 2888}, {port: 3888}]"), "zk-0.zk:2888", "service-port"},
		{"unknown Service", servers("zk-0.zk", "zk-1.zk"), strict, "", ""},

		{"voters", voters("zk-0.zk:9093", "zk-1.zk:9093"), strict + headless, "", ""},
		{"a voter on localhost", voters("zk-0.zk:9093", "localhost:9093"), "", "localhost:9093", "loopback"},
		{"one localhost voter with three pods", voters("localhost:9093"), "", "localhost:9093", "loopback"},
		{"wildcard voter", voters("0.0.0.0:9093"), "", "0.0.0.0:9093", "wildcard"},
		{"IPv6 wildcard voter", voters("[::]:9093"), "", "[::]:9093", "wildcard"},
		{"a port where no controller listens", voters("zk-0.zk:9093", "zk-1.zk:9094"), strict + headless, "zk-1.zk:9094", "listener"},
		{"a broker's port", voters("zk-0.zk:9092"), strict + headless, "zk-0.zk:9092", "listener"},
		{"no port at all", node("controller", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "zk-0.zk"), "", "", ""},
		{"bootstrap servers", node("controller", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "localhost:9093"), "", "localhost:9093", "loopback"},
		{"wildcard bootstrap server", node("controller", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "0.0.0.0:9093"), "", "0.0.0.0:9093", "loopback"},
		{"broker with localhost controllers", node("broker", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "localhost:9093"), "", "localhost:9093", "loopback"},
		{"broker with remote controllers", node("broker", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "controllers:9093"), "", "", ""},
		{"broker and controller in one pod", node("broker", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "localhost:9093") + ", " + strings.Replace(node("controller", "A", ""), "name: kafka", "name: c", 1), "", "", ""},
		{"a controller that advertises localhost", node("controller", "KAFKA_ADVERTISED_LISTENERS", "CONTROLLER://localhost:9093"), "", "CONTROLLER://localhost:9093", "loopback"},
		{"controller that advertises a loopback address", node("controller", "KAFKA_ADVERTISED_LISTENERS", "CONTROLLER://[::1]:9093"), "", "CONTROLLER://[::1]:9093", "loopback"},
		{"a controller that advertises its name", node("controller", "KAFKA_ADVERTISED_LISTENERS", "CONTROLLER://zk-0.zk:9093"), "", "", ""},
		{"a broker without a quorum", `{name: kafka, image: "confluentinc/cp-kafka:7.0.1", env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: "zk:2181"}]}`, "", "", ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			state := factstest.Described(t, test.state)
			values := valuesOf(t, threeReplicas("serviceName: zk", "containers: ["+test.containers+"]"), state)
			if member, why := values["unreachable_member"], values["unreachable_why"]; member != test.member || why != test.why {
				t.Errorf("got %q for %q, want %q for %q", member, why, test.member, test.why)
			}
		})
	}
}

func TestSingleNodeQuorumIsReachable(t *testing.T) {
	state := factstest.Described(t, `apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default}
spec: {mtls: {mode: STRICT}}
---
apiVersion: v1
kind: Service
metadata: {name: zk}
spec: {selector: {app: zk}, clusterIP: None, ports: [{port: 9092}]}
`)
	for roles, want := range map[string]string{"broker,controller": "", "controller": "service-port"} {
		manifest := threeReplicas("serviceName: zk", fmt.Sprintf(`containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: %q},
			{name: KAFKA_LISTENERS, value: "CONTROLLER://:9093,CLIENTS://:9092"}, {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@zk-0.zk:9093"}]}]`, roles))
		for replicas, expected := range map[string]string{"replicas: 1": want, "replicas: 3": "service-port"} {
			if why := valuesOf(t, strings.Replace(manifest, "replicas: 3", replicas, 1), state)["unreachable_why"]; why != expected {
				t.Errorf("%s, %s: %q, want %q", roles, replicas, why, expected)
			}
		}
	}
}

// onlyService is cluster state that contains only the Service kafka/zk.
type onlyService struct{ surroundings.Surroundings }

func (b onlyService) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	object, known := b.Surroundings.Object(ctx, kind, namespace, name)
	if known == surroundings.Unknown {
		return object, surroundings.Absent
	}
	return object, known
}

// Creating a StatefulSet before its Service is valid.
func TestMissingServiceIsNotUnreachable(t *testing.T) {
	state := onlyService{factstest.Described(t, "apiVersion: v1\nkind: Service\nmetadata: {name: zk}\nspec: {selector: {app: zk}, ports: [{port: 2888}]}\n")}
	for _, host := range []string{"quorum-0.quorum", "quorum-0.quorum.kafka.svc.cluster.local", "zk-0", "quorum-0.zk"} {
		container := `{name: zk, image: "zookeeper:3.8.4", env: [{name: ZOO_SERVERS, value: "server.1=` + host + `:2888:3888"}]}`
		if why := valuesOf(t, threeReplicas("serviceName: zk", "containers: ["+container+"]"), state)["unreachable_why"]; why != "" {
			t.Errorf("unreachable_why of %s is %q, want none", host, why)
		}
	}
}
