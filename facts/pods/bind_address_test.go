package pods_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

func TestUnreachableBindAddress(t *testing.T) {
	broker := func(listeners, advertised string) string {
		return factstest.PodOf("", `containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [
  {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, {name: BIND, valueFrom: {secretKeyRef: {name: a, key: b}}},
  {name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER},
  {name: KAFKA_LISTENERS, value: "`+listeners+`"}, {name: KAFKA_ADVERTISED_LISTENERS, value: "`+advertised+`"}]}]`)
	}
	const name = "CLIENTS://kafka-0.kafka:9092"
	for _, test := range []struct {
		name, manifest string
		state          factstest.World
		want           string
	}{
		{"all addresses", broker("CLIENTS://:9092", name), factstest.Old, ""},
		{"all addresses by a wildcard", broker("CLIENTS://0.0.0.0:9092", name), factstest.Old, ""},
		{"the pod's address", broker("CLIENTS://$(POD_IP):9092", name), factstest.Old, "pod"},
		{"the pod's name", broker("CLIENTS://kafka-0.kafka:9092", name), factstest.Old, "pod"},
		{"unknown address", broker("CLIENTS://$(BIND):9092", name), factstest.Old, ""},
		{"pod IP in a current mesh", broker("CLIENTS://$(POD_IP):9092", name), factstest.Modern, ""},
		{"localhost in an old mesh", broker("CLIENTS://localhost:9092", name), factstest.Old, ""},
		{"localhost", broker("CLIENTS://localhost:9092", name), factstest.Modern, "loopback"},
		{"localhost by its address", broker("CLIENTS://127.0.0.1:9092", name), factstest.Unknown, "loopback"},
		{"localhost for tools in the pod", broker("CLIENTS://:9092,TOOLS://localhost:9095", name+",TOOLS://localhost:9095"), factstest.Modern, ""},
		{"port excluded from the sidecar", strings.Replace(broker("CLIENTS://localhost:9092", name), "annotations: {", `annotations: {traffic.sidecar.istio.io/excludeInboundPorts: "9092", `, 1), factstest.Modern, ""},
	} {
		if got := valuesOf(t, test.manifest, test.state)["unreached_address"]; got != test.want {
			t.Errorf("%s: unreached_address is %q, want %q", test.name, got, test.want)
		}
	}
}

func TestQuorumTimeout(t *testing.T) {
	broker := func(env string) string {
		return factstest.PodOf("", `containers: [{name: kafka, image: "apache/kafka:3.9.1", env: [`+env+`]}]`)
	}
	const inZooKeeperMode = "{name: KAFKA_BROKER_ID, value: '1'}, {name: KAFKA_ZOOKEEPER_CONNECT, value: 'zookeeper:2181'}, "
	for _, test := range []struct {
		name, manifest string
		ms             int
		early          bool
	}{
		{"default", broker(inZooKeeperMode), 0, false},
		{"old sample config", broker(inZooKeeperMode + "{name: KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS, value: '6000'}"), 6000, true},
		{"session timeout only", broker(inZooKeeperMode + "{name: KAFKA_ZOOKEEPER_SESSION_TIMEOUT_MS, value: '6000'}"), 6000, true},
		{"connection timeout above the session timeout", broker(inZooKeeperMode + "{name: KAFKA_ZOOKEEPER_SESSION_TIMEOUT_MS, value: '6000'}, {name: KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS, value: '18000'}"), 18000, false},
		{"long enough", broker(inZooKeeperMode + "{name: KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS, value: '18000'}"), 18000, false},
		{"for controllers", broker("{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS, value: '5000'}"), 5000, true},
		{"ZooKeeper timeout on KRaft", broker("{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS, value: '6000'}"), 0, false},
		{"for followers", factstest.PodOf("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers+", {name: ZOO_INIT_LIMIT, value: '2'}")), 4000, true},
		{"for followers with a tick", factstest.PodOf("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers+", {name: ZOO_INIT_LIMIT, value: '5'}, {name: ZOO_TICK_TIME, value: '3000'}")), 15000, false},
	} {
		facts := valuesOf(t, test.manifest, factstest.Modern)
		if facts["patience_ms"] != test.ms || facts["gives_up_early"] != test.early {
			t.Errorf("%s: patience_ms is %v, gives_up_early is %v", test.name, facts["patience_ms"], facts["gives_up_early"])
		}
	}
}
