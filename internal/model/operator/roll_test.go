package operator

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

func TestEachOperatorHasItsOwnWay(t *testing.T) {
	for _, test := range []struct{ owner, labels, container, want string }{
		{"StatefulSet", "", `image: "apache/kafka:4.1.0"`, ""},
		{
			"StrimziPodSet", "strimzi.io/cluster: main", `image: "quay.io/strimzi/kafka:0.48.0-kafka-4.1.0", args: [/opt/kafka/kafka_run.sh]`,
			"kubectl -n events annotate --overwrite strimzipodset main strimzi.io/manual-rolling-update=true",
		},
		{"KafkaCluster", "kafka_cr: main", `image: "ghcr.io/banzaicloud/kafka:2.13-3.4.1", command: [/opt/kafka/bin/kafka-server-start.sh, /config/broker-config]`, "# add or change an annotation in spec.brokerConfigGroups.*.brokerAnnotations"},
		{"StatefulSet", "kind: ZookeeperMember", `image: "pravega/zookeeper:0.2.15", command: [/usr/local/bin/zookeeperStart.sh]`, "kubectl -n events patch zookeepercluster main"},
		{"StatefulSet", "platform.confluent.io/type: kafka", `image: "confluentinc/cp-server:7.9.0", command: [/bin/sh, -xc], args: [/mnt/config/kafka/bin/run]`, "# give kafkacluster-manual-roll a new value"},
	} {
		root := documenttest.Parse(t, fmt.Sprintf(`apiVersion: v1
kind: Pod
metadata: {name: main-0, namespace: events, labels: {%s}, ownerReferences: [{apiVersion: apps/v1, kind: %s, name: main, controller: true}]}
spec: {containers: [{name: kafka, %s}]}
`, test.labels, test.owner, test.container))
		w := workload.Recognise(t.Context(), root, "events", surroundings.None{})
		if w == nil {
			t.Errorf("%s is not recognized", test.container)
		} else if got := RollCommand(w); !strings.HasPrefix(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: %q", test.container, got)
		}
	}
}

func TestAStatefulSetWithAnOwnerIsNotPlain(t *testing.T) {
	root := documenttest.Parse(t, `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: main, ownerReferences: [{apiVersion: example.org/v1, kind: Stream, name: orders, controller: true}]}
spec: {template: {spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0"}]}}}
`)
	if got := RollCommand(workload.Recognise(t.Context(), root, "events", surroundings.None{})); !strings.Contains(got, `Stream "orders"`) {
		t.Errorf("got %q", got)
	}
}
