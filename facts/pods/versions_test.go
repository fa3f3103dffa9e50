package pods_test

import (
	"fmt"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

func TestClientSupportOnKafka4(t *testing.T) {
	worker := func(image, variables string) string {
		return factstest.PodOf("", fmt.Sprintf(`containers: [{name: c, image: %q, env: [%s]}]`, image, variables))
	}
	const dials = `{name: CONNECT_BOOTSTRAP_SERVERS, value: "PLAINTEXT://events:9092"}`
	brokers := func(version string) string {
		return factstest.ServiceOf("events", "selector: {app: kafka}, ports: [{port: 9092}]") +
			"---\napiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: kafka}\nspec: {template: {metadata: {labels: {app: kafka}}, spec: {containers: [{name: k, image: \"apache/kafka:" + version + "\"}]}}}\n"
	}
	for _, test := range []struct {
		name, manifest, state string
		support               string
		dials                 bool
	}{
		{"Connect from 2017", worker("confluentinc/cp-kafka-connect:3.2.0", ""), "", "refused", false},
		{"connecting to Kafka 4", worker("confluentinc/cp-kafka-connect:3.2.0", dials), brokers("4.1.0"), "refused", true},
		{"connecting to Kafka 3", worker("confluentinc/cp-kafka-connect:3.2.0", dials), brokers("3.9.1"), "refused", false},
		{"Schema Registry from 2018", worker("confluentinc/cp-schema-registry:5.0.0", ""), "", "partial", false},
		{"current Connect", worker("confluentinc/cp-kafka-connect:7.9.2", dials), brokers("4.1.0"), "", false},
		{"an old broker", worker("apache/kafka:2.0.0", ""), "", "", false},
	} {
		values := valuesOf(t, test.manifest, factstest.Described(t, test.state))
		if values["client_support"] != test.support || values["dials_new_kafka"] != test.dials {
			t.Errorf("%s: client_support is %q, dials_new_kafka is %v", test.name, values["client_support"], values["dials_new_kafka"])
		}
	}
}

func TestOldBrokerProtocol(t *testing.T) {
	for _, test := range []struct{ name, version, settings, want string }{
		{"pinned old protocol", "3.9.1", `{name: KAFKA_INTER_BROKER_PROTOCOL_VERSION, value: "2.8-IV1"}`, "migration"},
		{"with a migration", "3.9.1", `{name: KAFKA_INTER_BROKER_PROTOCOL_VERSION, value: "3.3"}, {name: KAFKA_ZOOKEEPER_METADATA_MIGRATION_ENABLE, value: "true"}`, "start"},
		{"current protocol", "3.9.1", `{name: KAFKA_INTER_BROKER_PROTOCOL_VERSION, value: "3.9"}`, ""},
		{"a broker that cannot migrate anyway", "3.3.2", `{name: KAFKA_INTER_BROKER_PROTOCOL_VERSION, value: "2.8"}`, ""},
		{"old message format", "3.9.1", `{name: KAFKA_LOG_MESSAGE_FORMAT_VERSION, value: "0.10.2"}`, "clients"},
		{"with KRaft", "3.9.1", `{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_INTER_BROKER_PROTOCOL_VERSION, value: "2.8"}`, ""},
	} {
		manifest := factstest.PodOf("", fmt.Sprintf(`containers: [{name: k, image: "apache/kafka:%s", env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: "zk:2181"}, %s]}]`, test.version, test.settings))
		if got := valuesOf(t, manifest, factstest.Modern)["old_protocol"]; got != test.want {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
	}
}
