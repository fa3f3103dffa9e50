package objects_test

import (
	"fmt"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

func TestMirrorLoops(t *testing.T) {
	services := factstest.ServiceOf("kafka", "selector: {app: kafka}, ports: [{port: 9092}]") +
		factstest.ServiceOf("kafka-headless", "clusterIP: None, selector: {app: kafka}, ports: [{port: 9092}]") +
		factstest.ServiceOf("other", "selector: {app: other}, ports: [{port: 9092}]")
	const identity = "replication.policy.class: org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
	for _, test := range []struct{ name, source, target, topics, config, want string }{
		{"one address", "kafka.example.com:9092", "KAFKA.example.com:9092", "", "", "topics"},
		{"external host with another port", "kafka.example.com:9092", "kafka.example.com:9093", "", "", ""},
		{"one Service by two names", "kafka:9092", "kafka.kafka.svc:9093", "", "", "topics"},
		{"two Services with the same selector", "kafka:9092", "kafka-0.kafka-headless:9092", "", "", "topics"},
		{"two Services", "kafka:9092", "other:9092", "", "", ""},
		{"one shared address", "a.example.com:9092,kafka:9092", "kafka-headless:9092", "", "", "topics"},
		{"identity replication policy", "kafka:9092", "kafka:9092", "orders", identity, "records"},
		{"remote topics do not match the filter", "kafka:9092", "kafka:9092", "orders", "", ""},
		{"a prefix", "kafka:9092", "kafka:9092", "orders.*|payments", "", ""},
		{"a suffix", "kafka:9092", "kafka:9092", "payments,.*orders", "", "topics"},
		{"invalid pattern", "kafka:9092", "kafka:9092", "(", "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			state := factstest.Described(t, services)
			manifest := fmt.Sprintf("apiVersion: kafka.strimzi.io/v1\nkind: KafkaMirrorMaker2\nmetadata: {name: m, namespace: kafka}\n"+
				"spec: {target: {alias: there, bootstrapServers: %q}, mirrors: [{source: {alias: here, bootstrapServers: %q}, topicsPattern: %q, sourceConnector: {config: {%s}}}]}\n",
				test.target, test.source, test.topics, test.config)
			found := false
			for _, sheet := range policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "", state) {
				if values := factstest.Named(sheet); sheet.Subject == facts.Mirror {
					found = true
					if values["reads_itself"] != test.want || values["source"] != "here" || values["target"] != "there" {
						t.Errorf("got %v", values)
					}
				}
			}
			if !found {
				t.Error("there is no mirror")
			}
		})
	}
}
