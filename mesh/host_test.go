package mesh

import (
	"testing"

	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

const servicesOfKafka = `
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: events}
spec: {clusterIP: 192.0.2.7}
---
apiVersion: v1
kind: Service
metadata: {name: brokers, namespace: events}
spec: {clusterIP: None}
---
apiVersion: v1
kind: Service
metadata: {name: events, namespace: brokers}
spec: {clusterIP: None}
---
apiVersion: v1
kind: Service
metadata: {name: events-1, namespace: brokers}
spec: {clusterIP: 192.0.2.8}
`

func TestResolveHostUsesSearchDomains(t *testing.T) {
	f := surroundingstest.Files(t, servicesOfKafka)
	for _, test := range []struct {
		host, from string
		// want is [pod/]namespace/service, or empty for none.
		want string
		// seen is the expected result with partial cluster state.
		seen surroundings.Knowledge
	}{
		{"kafka", "events", "events/kafka", surroundings.Found},
		{"KAFKA", "events", "events/kafka", surroundings.Found},
		{"kafka", "orders", "", surroundings.Unknown},
		{"kafka.events", "orders", "events/kafka", surroundings.Found},
		{"kafka.events.svc", "orders", "events/kafka", surroundings.Found},
		{"kafka.events.svc.cluster.local", "orders", "events/kafka", surroundings.Found},
		{"kafka.events.svc.example.com.", "orders", "events/kafka", surroundings.Found},
		{"kafka-0.brokers", "events", "kafka-0/events/brokers", surroundings.Found},
		{"kafka-0.brokers.events", "orders", "kafka-0/events/brokers", surroundings.Found},
		{"kafka-0.brokers.events.svc.cluster.local", "orders", "kafka-0/events/brokers", surroundings.Found},
		{"brokers.events", "orders", "events/brokers", surroundings.Found},
		{"events.brokers", "events", "brokers/events", surroundings.Found},            // not the name of a StatefulSet's pod
		{"events-1.brokers", "events", "events-1/events/brokers", surroundings.Found}, // a pod with that name takes precedence
		{"events.brokers", "orders", "brokers/events", surroundings.Found},
		{"kafka-0.kafka", "events", "", surroundings.Unknown}, // not headless, so it has no per-pod records
		{"kafka.", "events", "", surroundings.Absent},
		{"kafka.example.com", "events", "", surroundings.Unknown},
		{"kafka.eu.example.com", "events", "", surroundings.Absent},
		{"192.0.2.7", "events", "", surroundings.Absent},
		{"2001:db8::7", "events", "", surroundings.Absent},
	} {
		got, known := ResolveHost(t.Context(), f, test.host, test.from)
		place := ""
		if known == surroundings.Found {
			place = got.Namespace + "/" + got.Name
			if got.Pod != "" {
				place = got.Pod + "/" + place
			}
		}
		if place != test.want || known != test.seen {
			t.Errorf("%s from %s: got %q, knowledge %d; want %q, %d", test.host, test.from, place, known, test.want, test.seen)
		}
		if _, known := ResolveHost(t.Context(), surroundingstest.Whole{Files: f}, test.host, test.from); (known == surroundings.Found) != (test.want != "") || known == surroundings.Unknown {
			t.Errorf("%s from %s, with complete state: knowledge %d", test.host, test.from, known)
		}
	}
}

func TestInCluster(t *testing.T) {
	for host, want := range map[string]bool{
		"kafka": true, "kafka.events": true, "kafka.events.svc": true, "kafka-0.kafka.events.svc.cluster.local": true,
		"kafka.events.SVC.example.com": true,
		"kafka.example.com":            false, "kafka.": false, "svc.example.com": false, "192.0.2.7": false, "::1": false,
	} {
		if got := InCluster(host); got != want {
			t.Errorf("%s: got %v", host, got)
		}
	}
}
