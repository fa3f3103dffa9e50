package pipeline_test

import "testing"

func TestConnectorAddressesAreTracedFromTheWorkers(t *testing.T) {
	const history = `schema.history.internal.kafka.bootstrap.servers: "log.data:9000"`
	worker := func(namespace, more string) string {
		return object("kafka.strimzi.io/v1", "KafkaConnect", namespace, `{replicas: 1, bootstrapServers: "other.data:9092"`+more+`}`)
	}
	plain, secured := worker("web", ""), worker("web", ", tls: {trustedCertificates: []}")
	isolated := object("networking.k8s.io/v1", "NetworkPolicy", "web", "{podSelector: {matchLabels: {strimzi.io/cluster: x}}, policyTypes: [Egress]}")
	for _, test := range []struct {
		name, config, more string
		want               []string
	}{
		{"the schema history", history, plain, []string{"yes log.data:9000"}},
		{"a wrong port", `database.history.kafka.bootstrap.servers: "log.data:9001"`, plain, []string{"no log.data:9001"}},
		{"a policy for the workers", history, plain + isolated, []string{"no log.data:9000"}},
		{"its own protocol", history + ", schema.history.internal.producer.security.protocol: SSL", plain, []string{"no log.data:9000: orders uses SSL"}},
		{"a client that inherits nothing", history, secured, []string{"yes log.data:9000"}},
		{"an override that inherits TLS", `producer.override.bootstrap.servers: "log.data:9000"`, secured, []string{"no log.data:9000: orders uses SSL"}},
		{"an override of both", `consumer.override.bootstrap.servers: "log.data:9000", consumer.override.security.protocol: PLAINTEXT`, secured, []string{"yes log.data:9000"}},
		{"a config provider", `source.cluster.bootstrap.servers: "${secrets:web/a:b}"`, plain, []string{"unknown source.cluster.bootstrap.servers"}},
		{"no KafkaConnect", history, worker("data", ""), []string{"unknown log.data:9000: KafkaConnect x, which runs connector orders, was not found"}},
		{"another system's address", `hosts: "cache:6379"`, plain, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			connector := "---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnector, metadata: {name: orders, namespace: web, labels: {strimzi.io/cluster: x}}, spec: {config: {" + test.config + "}}}\n"
			expectRows(t, rowsOf(t, brokersAndClient+connector+test.more, "orders"), test.want...)
		})
	}
}

func TestMirrorMakerConnectorAddressesGetRows(t *testing.T) {
	mirror := object("kafka.strimzi.io/v1", "KafkaMirrorMaker2", "web", `{replicas: 1, target: {alias: a, bootstrapServers: "log.data:9000"},
  mirrors: [{source: {alias: b, bootstrapServers: "peers.data:9092"}, sourceConnector: {config: {producer.override.bootstrap.servers: "log.data:9001"}}}]}`)
	expectRows(t, rowsOf(t, brokersAndClient+mirror, "x"), "yes log.data:9000", "yes peers.data:9092", "no log.data:9001")
}
