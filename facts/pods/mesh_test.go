package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

func TestLinkServiceSeen(t *testing.T) {
	const service = "apiVersion: v1\nkind: Service\nmetadata: {name: kafka}\nspec: "
	for _, test := range []struct{ name, state, want string }{
		{"none", "", "unknown"},
		{"Service with another name", "apiVersion: v1\nkind: Service\nmetadata: {name: kafka-headless}\nspec: {ports: [{port: 9092}]}", "unknown"},
		{"matching Service", service + "{ports: [{port: 9092}]}", "yes"},
		{"headless Service", service + "{clusterIP: None, ports: [{port: 9092}]}", "no"},
		{"ExternalName Service", service + "{type: ExternalName, externalName: kafka.example.com}", "no"},
	} {
		if got := valuesOf(t, factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), factstest.Described(t, test.state))["link_service_seen"]; got != test.want {
			t.Errorf("%s: link_service_seen is %q, want %q", test.name, got, test.want)
		}
	}
}
