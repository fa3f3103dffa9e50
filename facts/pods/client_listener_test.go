package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/facts/pods"
)

func TestStrimziListenerAuthMethods(t *testing.T) {
	const authentication = "{type: custom, sasl: false, listenerConfig: {ssl.engine.factory.class: dev.sluice.kafka.MeshIdentitySslEngineFactory, principal.builder.class: dev.sluice.kafka.MeshPrincipalBuilder}}"
	for config, want := range map[string]string{
		"sluice.identity.trust.domains: cluster.local":                                                                  "User:spiffe://cluster.local/ns/shop/sa/checkout",
		"sluice.identity.trust.domains: cluster.local, sluice.identity.principal.name: '{namespace}/{service-account}'": "User:shop/checkout",
		"sluice.identity.trust.domains: 'cluster.local,partner.example.org'":                                            "",
	} {
		listeners, _ := pods.Described(documenttest.Parse(t, "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: events}, spec: {kafka: {config: {"+config+"}, "+
			"listeners: [{name: mesh, port: 9092, type: internal, tls: true, authentication: "+authentication+"}]}}}"), "kafka")
		if len(listeners) != 1 {
			t.Fatalf("%s: got listeners %+v", config, listeners)
		}
		got := ""
		if listeners[0].By == pods.KnownByMesh {
			got = listeners[0].Account("shop", "checkout")
		}
		if got != want {
			t.Errorf("%s: an account is %q (%s), want %q", config, got, listeners[0].By, want)
		}
	}
}
