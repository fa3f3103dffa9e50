package mutators

import (
	"fmt"
	"strings"
	"testing"
)

// strimziClient is a container as Strimzi creates it, with NAME=value variables and its ConfigMap mounted.
func strimziClient(script string, variables ...string) string {
	image, directory := "quay.io/strimzi/kafka:1.2.0-kafka-4.3.1", "/opt/kafka/custom-config/"
	if strings.Contains(script, "bridge") {
		image, directory = "registry.example.com/bridge:1", "/opt/strimzi/custom-config/"
	}
	var env []string
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		env = append(env, fmt.Sprintf("{name: %s, value: %q}", name, value))
	}
	return fmt.Sprintf("image: %q, args: [%s], env: [%s], volumeMounts: [{name: config, mountPath: %s}]", image, script, strings.Join(env, ", "), directory)
}

func TestStrimziClientsWaitForTheirBrokers(t *testing.T) {
	const (
		connect       = "/opt/kafka/kafka_connect_run.sh"
		mirror        = "/opt/kafka/kafka_mirror_maker_2_run.sh"
		bridge        = "/opt/strimzi/bin/docker/kafka_bridge_run.sh"
		workerFile    = `kafka-connect.properties: "bootstrap.servers=kafka:9092\nsecurity.protocol=PLAINTEXT"`
		workerBrokers = "KAFKA_CONNECT_BOOTSTRAP_SERVERS=kafka:9092"
		loggingOnly   = `log4j.properties: ""`
		plain, tls    = "kafka://kafka:9092", "tls://kafka:9092"
	)
	for _, test := range []struct{ name, kind, container, data, want string }{
		{"Connect", "KafkaConnect", strimziClient(connect), workerFile, plain},
		{"Connect with TLS and SASL", "KafkaConnect", strimziClient(connect), strings.Replace(workerFile, "PLAINTEXT", "SASL_SSL", 1), tls},
		{"Connect with a config provider", "KafkaConnect", strimziClient(connect), strings.Replace(workerFile, "kafka:9092", "${env:BROKERS}", 1), ""},
		{"Connect without its ConfigMap", "KafkaConnect", strimziClient(connect), "", ""},
		{"Strimzi 0.45 Connect", "KafkaConnect", strimziClient(connect, workerBrokers), loggingOnly, plain},
		{"Strimzi 0.45 Connect with SASL", "KafkaConnect", strimziClient(connect, workerBrokers, "KAFKA_CONNECT_SASL_MECHANISM=plain"), "", plain},
		{"Strimzi 0.45 Connect with TLS", "KafkaConnect", strimziClient(connect, workerBrokers, "KAFKA_CONNECT_TLS=true"), loggingOnly, tls},
		{"Strimzi 0.45 Connect with TLS unknown", "KafkaConnect", strimziClient(connect, workerBrokers) + ", envFrom: [{secretRef: {name: more}}]", loggingOnly, ""},
		{"MirrorMaker 2", "KafkaMirrorMaker2", strimziClient(connect), workerFile, plain},
		{"MirrorMaker 2 with its own script", "KafkaMirrorMaker2", strimziClient(mirror), workerFile, plain},
		{"Strimzi 0.45 MirrorMaker 2", "KafkaMirrorMaker2", strimziClient(mirror, workerBrokers, "KAFKA_CONNECT_TLS=true"), loggingOnly, tls},
		{"MirrorMaker 1", "KafkaMirrorMaker", strimziClient("/opt/kafka/kafka_mirror_maker_run.sh",
			"KAFKA_MIRRORMAKER_BOOTSTRAP_SERVERS_CONSUMER=far.example.com:9092", "KAFKA_MIRRORMAKER_BOOTSTRAP_SERVERS_PRODUCER=kafka:9092"), loggingOnly, plain},
		{"bridge", "KafkaBridge", strimziClient(bridge), `application.properties: "kafka.bootstrap.servers=kafka:9092\nkafka.security.protocol=SSL"`, tls},
		{"Strimzi 0.45 bridge", "KafkaBridge", strimziClient(bridge, "KAFKA_BRIDGE_BOOTSTRAP_SERVERS=kafka:9092"), loggingOnly, plain},
		{"Cruise Control", "Kafka", strimziClient("/opt/cruise-control/cruise_control_run.sh", "STRIMZI_KAFKA_BOOTSTRAP_SERVERS=kafka:9092"), loggingOnly, tls},
		{"Cruise Control without internal TLS", "Kafka", strimziClient("/opt/cruise-control/cruise_control_run.sh", "STRIMZI_KAFKA_BOOTSTRAP_SERVERS=kafka:9092", "STRIMZI_CC_TLS_ENABLED=false"), loggingOnly, plain},
	} {
		t.Run(test.name, func(t *testing.T) {
			objects := streamsServices
			if test.data != "" {
				objects += "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: config}, data: {" + test.data + "}}\n"
			}
			pod := manifest("labels: {strimzi.io/cluster: shop, strimzi.io/kind: "+test.kind+"}", native+", volumes: [{name: config, configMap: {name: config}}]", "", test.container)
			review, root := mutate(t, pod, orderingSettings(), cluster{documents(t, objects)})
			outcome, want := "-unknown-target", ""
			if test.want != "" {
				outcome, want = "init-container", "initContainers[2] wait --timeout=3m0s "+test.want
			}
			if got := waits(root); got != want || outcomes(review, "init-ordering") != outcome {
				t.Errorf("got %q, want %q: %v", got, want, review.Skips)
			}
		})
	}
}
