package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

// kafkaBroker returns a broker container with the given variables.
func kafkaBroker(env string) string {
	return `containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [` + env + `]}]`
}

func TestPerIPLimit(t *testing.T) {
	tests := []struct{ name, container, want string }{
		{"broker without a limit", kafkaBroker(""), ""},
		{"broker limit", kafkaBroker(`{name: KAFKA_MAX_CONNECTIONS_PER_IP, value: "100"}`), "max.connections.per.ip"},
		{"zero with overrides", kafkaBroker(`{name: KAFKA_MAX_CONNECTIONS_PER_IP, value: "0"}`), "max.connections.per.ip"},
		{"broker default", kafkaBroker(`{name: KAFKA_MAX_CONNECTIONS_PER_IP, value: "2147483647"}`), ""},
		{"broker overrides", kafkaBroker(`{name: KAFKA_MAX_CONNECTIONS_PER_IP_OVERRIDES, value: "10.0.0.1:5"}`), "max.connections.per.ip.overrides"},
		{"from a Secret", kafkaBroker(`{name: KAFKA_MAX_CONNECTIONS_PER_IP, valueFrom: {secretKeyRef: {name: s, key: k}}}`), ""},
		{"ZooKeeper default", factstest.ZooKeeper("zookeeper:3.8.4", ""), ""},
		{"explicit ZooKeeper default", factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_MAX_CLIENT_CNXNS, value: "60"}`), ""},
		{"lower ZooKeeper limit", factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_MAX_CLIENT_CNXNS, value: "3"}`), "maxClientCnxns"},
		{"no limit for ZooKeeper", factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_MAX_CLIENT_CNXNS, value: "0"}`), ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, factstest.PodOf(factstest.Held, test.container), factstest.Modern)["address_limit"]; got != test.want {
				t.Errorf("address_limit is %q, want %q", got, test.want)
			}
		})
	}
}

func TestPerIPLimitExceeded(t *testing.T) {
	for _, test := range []struct {
		name, env string
		want      bool
	}{
		{"no limit", "", false},
		{"enough for all nodes", `{name: KAFKA_MAX_CONNECTIONS_PER_IP, value: "4"}`, false},
		{"too low for all nodes", `{name: KAFKA_MAX_CONNECTIONS_PER_IP, value: "3"}`, true},
		{"higher override for the proxy", `{name: KAFKA_MAX_CONNECTIONS_PER_IP, value: "3"}, {name: KAFKA_MAX_CONNECTIONS_PER_IP_OVERRIDES, value: "10.0.0.1:2, 127.0.0.6:500"}`, false},
		{"lower override for the proxy", `{name: KAFKA_MAX_CONNECTIONS_PER_IP_OVERRIDES, value: "127.0.0.6:1"}`, true},
		{"unknown overrides", `{name: KAFKA_MAX_CONNECTIONS_PER_IP, value: "3"}, {name: KAFKA_MAX_CONNECTIONS_PER_IP_OVERRIDES, valueFrom: {secretKeyRef: {name: s, key: k}}}`, false},
	} {
		set := `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: kafka, namespace: kafka}, spec: {replicas: 5, template: {spec: {` + kafkaBroker(test.env) + `}}}}`
		if got := valuesOf(t, set, factstest.Modern)["address_limit_exceeded"]; got != test.want {
			t.Errorf("%s: address_limit_exceeded is %v, want %v", test.name, got, test.want)
		}
	}
	alone := factstest.PodOf(factstest.Held, kafkaBroker(`{name: KAFKA_MAX_CONNECTIONS_PER_IP, value: "0"}`))
	if valuesOf(t, alone, factstest.Modern)["address_limit_exceeded"] != true {
		t.Error("a limit of 0 is not reported as exceeded")
	}
}
