package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

func TestProbesThatNeedAQuorum(t *testing.T) {
	const (
		voters     = `{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@k-0.k:9093,1@k-1.k:9093,2@k-2.k:9093"}`
		listeners  = `{name: KAFKA_LISTENERS, value: "CONTROLLER://:9093,CLIENTS://:9092"}`
		combined   = `{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: "broker,controller"}, ` + voters + `, ` + listeners + `], `
		controller = `{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: controller}, ` + voters + `, ` + listeners + `], `
		broker     = `{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: broker}, ` + voters + `, ` + listeners + `], `
		server     = `{name: zk, image: "zookeeper:3.8.4", env: [` + factstest.ThreeServers + `], `
		alone      = `{name: zk, image: "zookeeper:3.8.4", `
		hidden     = `{name: zk, image: x, command: [zkServer.sh, start-foreground], `
	)
	exec := func(script string) string { return `readinessProbe: {exec: {command: [sh, -c, "` + script + `"]}}}` }
	tests := []struct {
		name, container string
		want            bool
	}{
		{"no probe", server + "}", false},
		{"a port of ZooKeeper", server + "readinessProbe: {tcpSocket: {port: 2181}}}", false},
		{"zkServer.sh status", server + "readinessProbe: {exec: {command: [zkServer.sh, status]}}}", true},
		{"zkServer.sh status, at the start", server + "startupProbe: {exec: {command: [/opt/zookeeper/bin/zkServer.sh, status]}}}", true},
		{"zkServer.sh status as a liveness probe", server + "livenessProbe: {exec: {command: [zkServer.sh, status]}}}", false},
		{"zkServer.sh print-cmd", server + "readinessProbe: {exec: {command: [zkServer.sh, print-cmd]}}}", false},
		{"the mode", server + exec("echo srvr | nc localhost 2181 | grep -q Mode"), true},
		{"the mode of zkServer.sh", server + exec("zkServer.sh status | grep -E 'leader|follower' || exit 1"), true},
		{"mode from captured output", server + `readinessProbe: {exec: {command: [bash, -c, 'nc localhost 2181 <<< "stat" | grep Mode']}}}`, true},
		{"no mode", server + exec("echo srvr | nc localhost 2181 | grep -v Mode"), false},
		{"any srvr response", server + exec("echo srvr | nc localhost 2181"), false},
		{"ruok", server + exec("echo ruok | nc localhost 2181 | grep imok"), false},
		{"ruok and the mode", server + exec("echo ruok | nc localhost 2181 | grep imok && echo mntr | nc localhost 2181 | grep zk_server_state"), true},
		{"tutorial script that sends ruok", server + exec("zookeeper-ready 2181"), false},
		{"standalone server", alone + "readinessProbe: {exec: {command: [zkServer.sh, status]}}}", false},
		{"server with unknown peers", hidden + "readinessProbe: {exec: {command: [zkServer.sh, status]}}}", true},

		{"a port of a combined node's broker", combined + "readinessProbe: {tcpSocket: {port: 9092}}}", true},
		{"a port of a combined node's controller", combined + "readinessProbe: {tcpSocket: {port: 9093}}}", false},
		{"unknown port", combined + "readinessProbe: {tcpSocket: {port: 9999}}}", false},
		{"a broker's versions", combined + exec("kafka-broker-api-versions.sh --bootstrap-server localhost:9092"), true},
		{"a broker's topics", combined + exec("timeout 5 /opt/kafka/bin/kafka-topics.sh --bootstrap-server=localhost:9092 --list > /dev/null"), true},
		{"grep for a topic", combined + exec("kafka-topics --list --bootstrap-server localhost:9092 | grep orders"), true},
		{"inverted grep for a topic", combined + exec("kafka-topics --list --bootstrap-server localhost:9092 | grep -v orders"), false},
		{"a controller's versions", combined + exec("kafka-broker-api-versions.sh --bootstrap-controller localhost:9093"), false},
		{"the quorum", controller + exec("kafka-metadata-quorum.sh --bootstrap-controller localhost:9093 describe --status"), true},
		{"the quorum of a combined node", combined + exec("kafka-metadata-quorum.sh --bootstrap-server localhost:9092 describe --status"), true},
		{"dedicated broker", broker + exec("kafka-topics.sh --bootstrap-server localhost:9092 --list"), false},
		{"controller that queries brokers", controller + exec("kafka-topics.sh --bootstrap-server kafka:9092 --list"), false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, threeReplicas("", "containers: ["+test.container+"]"), factstest.Modern)["ready_needs_quorum"]; got != test.want {
				t.Errorf("ready_needs_quorum is %v, want %v", got, test.want)
			}
		})
	}
}
