package workload_test

import (
	"testing"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/workload"
)

// Each pod is modeled on what its operator generates.
func TestOperatorPodsAreRecognized(t *testing.T) {
	const (
		strimziImage = `image: "quay.io/strimzi/kafka:0.45.0-kafka-3.9.0"`
		kafkaRun     = strimziImage + `, command: [/opt/kafka/kafka_run.sh]`
		connectRun   = strimziImage + `, command: [/opt/kafka/kafka_connect_run.sh]`
		koperator    = `image: "ghcr.io/adobe/koperator/kafka:2.13-3.9.2-jdk21.0.11", command: [bash, -c, "KAFKA_HOME=${KAFKA_HOME:-/opt/kafka}\n` +
			`${KAFKA_HOME}/bin/kafka-server-start.sh /config/broker-config\nKAFKA_EXIT=$?\nexit $KAFKA_EXIT\n"]`
	)
	for _, test := range []struct {
		name, labels, fields string
		want                 expectation
	}{
		{"a Strimzi broker", `strimzi.io/broker-role: "true", strimzi.io/controller-role: "false"`, kafkaRun,
			expectation{"strimzi-kafka", catalogue.Broker, false, false, "3.9.0", workload.NoContract}},
		{"a Strimzi controller", `strimzi.io/broker-role: "false", strimzi.io/controller-role: "true"`, kafkaRun,
			expectation{"strimzi-kafka", catalogue.Controller, true, true, "3.9.0", workload.NoContract}},
		{"a Strimzi combined node", `strimzi.io/broker-role: "true", strimzi.io/controller-role: "true"`, kafkaRun,
			expectation{"strimzi-kafka", catalogue.Broker, true, true, "3.9.0", workload.NoContract}},
		{"a Strimzi broker with Kafka 4", `strimzi.io/broker-role: "true"`, `image: "quay.io/strimzi/kafka:1.2.0-kafka-4.2.0", command: [/opt/kafka/kafka_run.sh]`,
			expectation{"strimzi-kafka", catalogue.Broker, false, true, "4.2.0", workload.NoContract}},
		{"IBM Event Streams, by its args and labels", `eventstreams.ibm.com/controller-role: "true"`,
			`image: "cp.icr.io/cp/ibm-eventstreams-kafka@sha256:0123456789012345678901234567890123456789012345678901234567890123", args: [/opt/kafka/kafka_run.sh]`,
			expectation{"strimzi-kafka", catalogue.Controller, true, true, "", workload.NoContract}},
		{"AMQ Streams", `strimzi.io/broker-role: "true"`, `image: "registry.redhat.io/amq-streams/kafka-38-rhel9:2.8.0", command: [/opt/kafka/kafka_run.sh]`,
			expectation{"strimzi-kafka", catalogue.Broker, false, false, "", workload.NoContract}},
		{"a Strimzi node without labels", ``, kafkaRun,
			expectation{"strimzi-kafka", catalogue.Broker, false, false, "3.9.0", workload.NoContract}},
		{"Strimzi ZooKeeper", ``, strimziImage + `, command: [/opt/kafka/zookeeper_run.sh]`,
			expectation{"strimzi-zookeeper", catalogue.ZooKeeper, false, false, "", workload.Read}},
		{"Strimzi Connect", `strimzi.io/kind: KafkaConnect`, connectRun,
			expectation{"strimzi-connect", catalogue.Connect, false, false, "3.9.0", workload.NoContract}},
		{"Strimzi Connect in an image with plugins", `strimzi.io/kind: KafkaConnect`, `image: "registry.example.com/team/cdc:7", command: [/opt/kafka/kafka_connect_run.sh]`,
			expectation{"strimzi-connect", catalogue.Connect, false, false, "", workload.NoContract}},
		{"Strimzi MirrorMaker 2, by its label", `strimzi.io/kind: KafkaMirrorMaker2`, connectRun,
			expectation{"strimzi-mirrormaker", catalogue.MirrorMaker, false, false, "3.9.0", workload.NoContract}},
		{"Strimzi MirrorMaker 2, by its script", `strimzi.io/kind: KafkaMirrorMaker2`, strimziImage + `, command: [/opt/kafka/kafka_mirror_maker_2_run.sh]`,
			expectation{"strimzi-mirrormaker", catalogue.MirrorMaker, false, false, "3.9.0", workload.NoContract}},
		{"Strimzi MirrorMaker 1", ``, strimziImage + `, command: [/opt/kafka/kafka_mirror_maker_run.sh]`,
			expectation{"strimzi-mirrormaker", catalogue.MirrorMaker, false, false, "3.9.0", workload.NoContract}},
		{"the bridge of Strimzi", ``, `image: "quay.io/strimzi/kafka-bridge:0.31.1", command: [/opt/strimzi/bin/docker/kafka_bridge_run.sh]`,
			expectation{"strimzi-bridge", catalogue.Bridge, false, false, "", workload.NoContract}},
		{"the bridge on its own", ``, `image: "quay.io/strimzi/kafka-bridge:0.31.1"`,
			expectation{"strimzi-bridge", catalogue.Bridge, false, false, "", workload.NoContract}},
		{"Strimzi Cruise Control", ``, strimziImage + `, command: [/opt/cruise-control/cruise_control_run.sh]`,
			expectation{"strimzi-cruise-control", catalogue.CruiseControl, false, false, "3.9.0", workload.Read}},

		{"a Koperator broker", `isBrokerNode: "true", isControllerNode: "false"`, koperator,
			expectation{"koperator-kafka", catalogue.Broker, false, false, "3.9.2", workload.NoContract}},
		{"a Koperator broker with KRaft", `processRoles: broker, isBrokerNode: "true", isControllerNode: "false"`, koperator,
			expectation{"koperator-kafka", catalogue.Broker, false, true, "3.9.2", workload.NoContract}},
		{"a Koperator controller", `processRoles: controller, isBrokerNode: "false", isControllerNode: "true"`, koperator,
			expectation{"koperator-kafka", catalogue.Controller, true, true, "3.9.2", workload.NoContract}},
		{"a Koperator combined node", `processRoles: broker_controller, isBrokerNode: "true", isControllerNode: "true"`, koperator,
			expectation{"koperator-kafka", catalogue.Broker, true, true, "3.9.2", workload.NoContract}},
		{"an old Koperator broker with TLS", ``, `image: "wurstmeister/kafka:2.12-2.3.0", command: [bash, -c, /opt/kafka/bin/kafka-server-start.sh /mod-config/broker-config]`,
			expectation{"koperator-kafka", catalogue.Broker, false, false, "2.3.0", workload.NoContract}},
		{"Koperator Cruise Control", ``, `image: "ghcr.io/banzaicloud/cruise-control:2.5.123"`,
			expectation{"koperator-cruise-control", catalogue.CruiseControl, false, false, "", workload.NoContract}},
		{"Adobe Koperator Cruise Control", ``, `image: "adobe/cruise-control:3.0.3-adbe-20260722"`,
			expectation{"koperator-cruise-control", catalogue.CruiseControl, false, false, "", workload.NoContract}},

		{"Pravega ZooKeeper", ``, `image: "pravega/zookeeper:0.2.15", command: [/usr/local/bin/zookeeperStart.sh]`,
			expectation{"pravega-zookeeper", catalogue.ZooKeeper, false, false, "", workload.NoContract}},

		{"a CFK broker", `platform.confluent.io/type: kafka`, `image: "confluentinc/cp-server:8.0.0", command: [/bin/sh, -xc], args: ["/mnt/config/kafka/bin/run false true"]`,
			expectation{"cfk-kafka", catalogue.Broker, false, true, "4.0", workload.NoContract}},
		{"a CFK controller", `platform.confluent.io/type: kraftcontroller`, `image: "confluentinc/cp-server:7.9.0", command: [/bin/sh, -xc], args: [/mnt/config/kraftcontroller/bin/run]`,
			expectation{"cfk-kafka", catalogue.Controller, true, true, "3.9", workload.NoContract}},
		{"CFK ZooKeeper", ``, `image: "confluentinc/cp-zookeeper:7.9.0", command: [/bin/sh, -xc], args: [/mnt/config/zookeeper/bin/run]`,
			expectation{"cfk-zookeeper", catalogue.ZooKeeper, false, false, "3.8", workload.NoContract}},
		{"CFK Connect", ``, `image: "confluentinc/cp-server-connect:8.0.0", command: [/bin/sh, -xc], args: [/mnt/config/connect/bin/run]`,
			expectation{"cfk-connect", catalogue.Connect, false, false, "", workload.NoContract}},
		{"CFK Connect in an image with plugins", ``, `image: "registry.example.com/team/my-connect:3", command: [/bin/sh, -xc], args: [/mnt/config/connect/bin/run], volumeMounts: [{name: pod-shared-workdir, mountPath: /mnt/config}]`,
			expectation{"cfk-connect", catalogue.Connect, false, false, "", workload.NoContract}},
		{"CFK Schema Registry", ``, `image: "confluentinc/cp-schema-registry:8.0.0", command: [/bin/sh, -xc], args: [/mnt/config/schemaregistry/bin/run]`,
			expectation{"cfk-schema-registry", catalogue.SchemaRegistry, false, false, "", workload.NoContract}},
		{"CFK REST Proxy", ``, `image: "confluentinc/cp-kafka-rest:8.0.0", command: [/bin/sh, -xc], args: [/mnt/config/kafkarestproxy/bin/run]`,
			expectation{"cfk-rest-proxy", catalogue.Bridge, false, false, "", workload.NoContract}},
		{"CFK Control Center", ``, `image: "confluentinc/cp-enterprise-control-center-next-gen:2.2.0", command: [/bin/sh, -xc], args: [/mnt/config/controlcenter/bin/run]`,
			expectation{"cfk-client", catalogue.Client, false, false, "", workload.NoContract}},
	} {
		t.Run(test.name, func(t *testing.T) {
			found := recognize(documenttest.Parse(t, `{apiVersion: v1, kind: Pod, metadata: {name: p, labels: {`+test.labels+`}}, spec: {containers: [{name: c, `+test.fields+`}]}}`))
			if found == nil || len(found.Processes) != 1 {
				t.Fatalf("found %+v", found)
			}
			expect(t, found.Processes[0], test.want)
		})
	}
}
