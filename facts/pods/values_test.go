package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

// valuesOf returns the fact values of a manifest's first process, by name.
func valuesOf(t *testing.T, manifest string, state surroundings.Surroundings) map[string]any {
	t.Helper()
	w, _ := factstest.Recognised(t, manifest)
	return factstest.Named(policies.Facts(t.Context(), w, state)[0])
}

func TestProcessFacts(t *testing.T) {
	const secret = `valueFrom: {secretKeyRef: {name: s, key: k}}`
	tests := []struct {
		name, manifest string
		fact           string
		want           any
	}{
		{"role of a combined node", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "subject", "broker"},
		{"role of a controller", factstest.PodOf("", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: controller}]}]`), "subject", "controller"},
		{"container", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "container", "kafka"},
		{"no annotation", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "proxy_config", "absent"},
		{"an annotation", factstest.PodOf(factstest.Held, "containers: ["+factstest.Kafka+"]"), "proxy_config", "valid"},
		{"no parse error", factstest.PodOf(factstest.Held, "containers: ["+factstest.Kafka+"]"), "proxy_config_error", ""},
		{"default drain", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "proxy_drain_seconds", 5},
		{"custom drain", factstest.PodOf("proxy.istio.io/config: 'terminationDrainDuration: 1m'", "containers: ["+factstest.Kafka+"]"), "proxy_drain_seconds", 60},
		{"service links by default", "apiVersion: v1\nkind: Pod\nspec: {containers: [" + factstest.Kafka + "]}", "service_links", true},
		{"service links off", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "service_links", false},
		{"quorum size", factstest.PodOf("", factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), "quorum_size", 3},
		{"quorum of a broker", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "quorum_size", 0},
		{"servers of Bitnami's image", factstest.PodOf("", factstest.ZooKeeper("bitnami/zookeeper:3.8.4", `{name: ZOO_SERVERS, value: "a:2888:3888::1 b:2888:3888::2"}`)), "quorum_size", 2},
		{"servers of Confluent's image", factstest.PodOf("", factstest.ZooKeeper("confluentinc/cp-zookeeper:7.9.0", `{name: ZOOKEEPER_SERVERS, value: "a:2888:3888;b:2888:3888;c:2888:3888"}`)), "quorum_size", 3},
		{"client address is not a server", factstest.PodOf("", factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_SERVERS, value: "server.1=a:2888:3888;0.0.0.0:2181 server.2=b:2888:3888;0.0.0.0:2181"}`)), "quorum_size", 2},
		{"client address is not a wildcard", factstest.PodOf("", factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_SERVERS, value: "server.1=a:2888:3888;0.0.0.0:2181 server.2=b:2888:3888;0.0.0.0:2181"}`)), "wildcard_server", false},
		{"version", factstest.PodOf("", factstest.ZooKeeper("zookeeper:3.8.4", "")), "zookeeper_version_number", 30804},
		{"floating tag", factstest.PodOf("", factstest.ZooKeeper("zookeeper:3.5", "")), "zookeeper_version_number", 0},
		{"no version", factstest.PodOf("", factstest.ZooKeeper("zookeeper:latest", "")), "zookeeper_version", ""},
		{"version of a broker", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "zookeeper_version_number", 0},
		{"no authorizer", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "authorizer", ""},
		{"allow everyone by default", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "allow_everyone", "no"},
		{"allow everyone", factstest.PodOf("", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND, value: "TRUE"}]}]`), "allow_everyone", "yes"},
		{"allow everyone from a Secret", factstest.PodOf("", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND, `+secret+`}]}]`), "allow_everyone", "unknown"},
		{"super users from a Secret", factstest.PodOf("", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SUPER_USERS, `+secret+`}]}]`), "super_users_anonymous", false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, test.manifest, factstest.Modern)[test.fact]; got != test.want {
				t.Errorf("%s is %#v, want %#v", test.fact, got, test.want)
			}
		})
	}
}
