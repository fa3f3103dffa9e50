package edits

var versionEdits = []edit{
	{rule: "versions/refused-client", deployment: "connect", old: "cp-kafka-connect:7.9.2", new: "cp-kafka-connect:3.2.4"},
	{rule: "versions/refused-client", deployment: "kraft-identity", old: "cp-kafka-connect:7.9.2", new: "cp-kafka-connect:5.0.1"},
	{rule: "versions/plugin-untested", deployment: "kraft-header", old: "kafka:4.4.0", new: "kafka:4.99.0"},
	{rule: "versions/quota-callback-fault", deployment: "kraft-header", old: "kafka:4.4.0", new: "kafka:4.3.1"},
	{rule: "versions/old-broker-protocol", deployment: "injected-pod",
		old: "        - name: KAFKA_ZOOKEEPER_CONNECT\n", new: "        - name: KAFKA_INTER_BROKER_PROTOCOL_VERSION\n          value: \"2.8\"\n        - name: KAFKA_ZOOKEEPER_CONNECT\n",
		at: `value: "2.8"`},
	{rule: "versions/old-protocol", deployment: "acl-job", old: "apiVersion: batch/v1\n",
		new: "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: fluent-bit\n  namespace: logs\ndata:\n  fluent-bit.conf: |\n    [OUTPUT]\n      name kafka\n" +
			"      rdkafka.api.version.request false\n---\napiVersion: batch/v1\n", at: "rdkafka.api"},
}
