package strimzi_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

func operatorWithImage(name, image, env string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s, namespace: ops}, spec: {template: {spec: {containers: [
		{name: o, image: %q, args: [/opt/strimzi/bin/cluster_operator_run.sh], env: [%s]}]}}}}`, name, image, cmp.Or(env, "{name: STRIMZI_NAMESPACE, value: bus}"))
}

func TestTheVersionIsInferredFromVisibleEvidence(t *testing.T) {
	t.Parallel()
	const zooKeeper = "zookeeper: {replicas: 3}"
	operator := func(image string) []string { return []string{operatorWithImage("a", image, "")} }
	for _, test := range []struct {
		name, api, annotations, spec, status string
		around                               []string
		// want is the answers for the engine and for the pattern, and a part of the latter's evidence.
		want string
	}{
		{name: "nothing", want: "unknown/unknown/neither"},
		{name: "API v1", api: "v1", want: "yes/yes/apiVersion"},
		{name: "API v1beta1", api: "v1beta1", want: "no/no/apiVersion"},
		{name: "ZooKeeper", spec: zooKeeper, want: "no/no/spec.zookeeper"},
		{name: "ZooKeeper left over", annotations: "strimzi.io/kraft: enabled", spec: zooKeeper + ", kafka: {version: 4.1.0}", want: "yes/yes/4.1.0"},
		{name: "a migration to KRaft", annotations: "strimzi.io/kraft: migration", want: "no/no/migration"},
		{name: "Kafka 3.8", spec: "kafka: {version: 3.8.1}", want: "no/no/3.8.1"},
		{name: "Kafka 3.9.1", spec: "kafka: {version: 3.9.1}", want: "unknown/no/0.45 to 0.47"},
		{name: "Kafka 3.9.2", spec: "kafka: {version: 3.9.2}", want: "no/no/3.9.2"},
		{name: "Kafka 4.0.0", spec: "kafka: {version: 4.0.0}", want: "yes/unknown/0.46 to 0.50"},
		{name: "Kafka 4.0.1", spec: "kafka: {version: 4.0.1}", want: "yes/yes/4.0.1"},
		{name: "a template variable", spec: "kafka: {version: '${KAFKA}'}", want: "unknown/unknown/neither"},
		{name: "old metadata", spec: "kafka: {metadataVersion: 3.8-IV0}", want: "unknown/unknown/neither"},
		{name: "new metadata", spec: "kafka: {metadataVersion: 4.1-IV1}", want: "yes/yes/metadataVersion"},
		{name: "the status", status: "operatorLastSuccessfulVersion: 0.47.0, kafkaVersion: 4.0.0", want: "yes/no/0.47.0"},
		{name: "a vendor's status", status: "operatorLastSuccessfulVersion: 2.9.0, kafkaVersion: 3.8.0", want: "no/no/status.kafkaVersion"},
		{name: "ZooKeeper in the status", status: "kafkaMetadataState: ZooKeeper", want: "no/no/kafkaMetadataState"},
		{name: "the Kafka image", spec: "kafka: {image: 'corp.example/broker:0.46.1-kafka-4.0.0'}", want: "yes/no/spec.kafka.image"},
		{name: "a pinned Kafka image", spec: "kafka: {image: 'strimzi/kafka:0.47.0-kafka-4.0.0'}", around: operator("strimzi/operator:0.48.0"), want: "yes/yes/0.48.0"},
		{name: "an old User Operator", api: "v1", spec: "entityOperator: {userOperator: {image: 'strimzi/operator:0.47.0'}}", want: "yes/no/userOperator.image"},
		{name: "a User Operator by digest", api: "v1", spec: "entityOperator: {userOperator: {image: 'strimzi/operator@sha256:00'}}", want: "yes/unknown/userOperator.image"},
		{name: "the operator", around: operator("quay.io/strimzi/operator:0.45.2"), want: "no/no/0.45.2"},
		{name: "a mirrored operator", around: operator("corp.example:5000/quay/strimzi/operator:1.0.1@sha256:00"), want: "yes/yes/1.0.1"},
		{name: "Red Hat's operator", around: operator("registry.redhat.io/amq7/amq-streams-rhel7-operator:1.7.0"), want: "unknown/unknown/neither"},
		{name: "the tag latest", around: operator("quay.io/strimzi/operator:latest"), want: "unknown/unknown/neither"},
		{name: "another namespace's operator", around: []string{operatorWithImage("a", "strimzi/operator:0.45.0", "{name: STRIMZI_NAMESPACE, value: other}")}, want: "unknown/unknown/neither"},
		{name: "two operators", around: append(operator("strimzi/operator:0.47.0"), operatorWithImage("b", "strimzi/operator:0.48.0", "")), want: "yes/unknown/0.47.0, but"},
		{name: "an unfinished upgrade", status: "operatorLastSuccessfulVersion: 0.47.0", around: operator("strimzi/operator:0.49.0"), want: "yes/unknown/but the Cluster Operator"},
		{name: "an upgrade that does not matter", status: "operatorLastSuccessfulVersion: 0.48.0", around: operator("strimzi/operator:0.49.0"), want: "yes/yes/0.49.0"},
		{name: "a contradiction", api: "v1", spec: zooKeeper, want: "unknown/unknown/older, but the apiVersion"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			kafka := documenttest.Parse(t, fmt.Sprintf("{apiVersion: kafka.strimzi.io/%s, kind: Kafka, metadata: {name: k, annotations: {%s}}, spec: {%s}, status: {%s}}",
				cmp.Or(test.api, "v1beta2"), test.annotations, test.spec, test.status))
			got := strimzi.InferVersion(t.Context(), kafka, "bus", surroundingstest.Files(t, test.around...))
			want := strings.SplitN(test.want, "/", 3)
			if string(got.Engine.Answer) != want[0] || string(got.IgnorePattern.Answer) != want[1] || !strings.Contains(got.IgnorePattern.Evidence, want[2]) {
				t.Errorf("got %+v, want %s", got, test.want)
			}
			if got.Running != (test.status != "") || got.Engine.Node == nil || (got.IgnorePattern.Remedy != "") != (want[1] == "unknown") {
				t.Errorf("got %+v", got)
			}
		})
	}
}

func TestTheStatusOfTheLiveResourceIsEvidence(t *testing.T) {
	t.Parallel()
	const kafka = "{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: k, namespace: bus}, status: {%s}}"
	written := fmt.Sprintf(kafka, "")
	files := surroundingstest.Files(t, written)
	for doc, err := range document.Read(document.NewFile("live.yaml", fmt.Appendf(nil, kafka, "operatorLastSuccessfulVersion: 0.48.0"))) {
		if err != nil || files.AddContext(doc) != nil {
			t.Fatal(err)
		}
	}
	if got := strimzi.InferVersion(t.Context(), documenttest.Parse(t, written), "bus", files); !got.Running || got.IgnorePattern.Answer != mesh.Yes {
		t.Errorf("got %+v", got)
	}
}
