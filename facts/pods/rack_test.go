package pods_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

// inZones splits the brokers of one cluster across two workloads.
const inZones = `
apiVersion: apps/v1
kind: KIND
metadata: {name: a, namespace: kafka}
spec: {template: {metadata: {annotations: {team: x}}, spec: {containers: [{name: kafka, image: "apache/kafka:3.9.0", env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper:2181"}, {name: KAFKA_BROKER_RACK, value: a}]}]}}}
---
apiVersion: apps/v1
kind: KIND
metadata: {name: b, namespace: kafka}
spec: {template: {spec: {containers: [{name: kafka, image: "apache/kafka:3.9.0", env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper:2181"}]}]}}}
`

func TestPartialRackAwareness(t *testing.T) {
	for _, test := range []struct{ name, kind, old, new, want string }{
		{"in StatefulSets", "StatefulSet", "", "", "StatefulSet a"},
		{"in Deployments", "Deployment", "", "", "Deployment a"},
		{"others request a rack by annotation", "StatefulSet", `team: x}}, spec: {containers: [{name: kafka, image: "apache/kafka:3.9.0", env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper:2181"}, {name: KAFKA_BROKER_RACK, value: a}`,
			`sluice.dev/rack: enforce}}, spec: {containers: [{name: kafka, image: "apache/kafka:3.9.0", env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper:2181"}`, "StatefulSet a"},
		{"no broker has a rack", "StatefulSet", ", {name: KAFKA_BROKER_RACK, value: a}", "", ""},
		{"another cluster", "StatefulSet", "zookeeper:2181", "other:2181", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			manifests := strings.Replace(strings.ReplaceAll(inZones, "KIND", test.kind), test.old, test.new, 1)
			_, b, _ := strings.Cut(manifests, "---\n")
			facts := valuesOf(t, b, factstest.Described(t, manifests))
			if facts["racked_beside"] != test.want || facts["without_rack"] != (test.want != "") {
				t.Errorf("racked_beside is %q, want %q", facts["racked_beside"], test.want)
			}
		})
	}
}
