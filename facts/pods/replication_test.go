package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/surroundings"
)

// nodes returns combined KRaft nodes whose image uses Kafka's defaults.
func nodes(replicas, voters, more string) string {
	return `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: kafka}, spec: {replicas: ` + replicas + `, template: {spec: {containers: [
		{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: "broker,controller"}, {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "` + voters + `"}` + more + `]}]}}}}`
}

const three = "0@kafka-0.kafka:9093,1@kafka-1.kafka:9093,2@kafka-2.kafka:9093"

func TestReplicationFacts(t *testing.T) {
	set := func(name, value string) string { return `, {name: KAFKA_` + name + `, value: "` + value + `"}` }
	for _, test := range []struct {
		name, manifest       string
		trouble, copied      string
		copies, needed, keep int
	}{
		{"new topics by default", nodes("3", three, ""), "single", "new topics", 1, 1, 3},
		{"enough", nodes("3", three, set("DEFAULT_REPLICATION_FACTOR", "3")+set("MIN_INSYNC_REPLICAS", "2")), "", "", 0, 0, 0},
		{"unknown replication factor", nodes("3", three, `, {name: KAFKA_DEFAULT_REPLICATION_FACTOR, valueFrom: {secretKeyRef: {name: a, key: b}}}`), "", "", 0, 0, 0},
		{"one replica everywhere", nodes("3", three, set("OFFSETS_TOPIC_REPLICATION_FACTOR", "1")+set("TRANSACTION_STATE_LOG_REPLICATION_FACTOR", "1")+set("TRANSACTION_STATE_LOG_MIN_ISR", "1")),
			"single", "consumer offsets, transactions and new topics", 1, 1, 3},
		{"factor below min ISR", nodes("3", three, set("MIN_INSYNC_REPLICAS", "2")), "unwritable", "new topics", 1, 2, 3},
		{"factor equal to min ISR", nodes("3", three, set("DEFAULT_REPLICATION_FACTOR", "2")+set("MIN_INSYNC_REPLICAS", "2")), "barely", "new topics", 2, 2, 3},
		{"no automatic fix", nodes("3", three, set("DEFAULT_REPLICATION_FACTOR", "3")+set("MIN_INSYNC_REPLICAS", "3")), "barely", "consumer offsets and new topics", 3, 3, 0},
		{"single broker", nodes("1", "0@kafka-0.kafka:9093", ""), "unplaceable", "consumer offsets and transactions", 3, 1, 1},
		{"single broker with one replica", nodes("1", "0@kafka-0.kafka:9093", set("OFFSETS_TOPIC_REPLICATION_FACTOR", "1")+set("TRANSACTION_STATE_LOG_REPLICATION_FACTOR", "1")),
			"unwritable", "transactions", 1, 2, 0},
		{"image defaults", factstest.PodOf("", `containers: [{name: kafka, image: "apache/kafka:4.1.0"}]`), "", "", 0, 0, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			facts := valuesOf(t, test.manifest, surroundings.None{})
			for name, want := range map[string]any{
				"copies": test.trouble, "copied": test.copied, "copy_count": test.copies, "copies_in_sync": test.needed, "copies_to_keep": test.keep,
			} {
				if facts[name] != want {
					t.Errorf("%s is %v, want %v", name, facts[name], want)
				}
			}
		})
	}
}

func TestReplicationCountsOtherWorkloads(t *testing.T) {
	alone := nodes("1", "0@kafka-0.kafka:9093", "")
	more := `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: more}, spec: {replicas: 3, template: {spec: {containers: [
		{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka:9093"}]}]}}}}`
	if trouble := valuesOf(t, alone, factstest.Described(t, alone+"\n---\n"+more))["copies"]; trouble != "" {
		t.Errorf("copies is %v, although there are four brokers", trouble)
	}
}
