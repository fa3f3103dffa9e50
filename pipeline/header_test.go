package pipeline_test

import "testing"

func TestAListenerWithMeshIdentityIsOnlyReachedIfTheHeaderArrives(t *testing.T) {
	const files = meshNamespaces + `{apiVersion: v1, kind: Service, metadata: {name: bus, namespace: data}, spec: {selector: {app: bus}, ports: [{name: tcp, port: 9092}]}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: bus, namespace: data}, spec: {serviceName: bus, template: {
  metadata: {labels: {app: bus, sluice.dev/identity-9092: mesh}, annotations: {istio.io/rev: one}}, spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [
    {name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_LISTENERS, value: "APPS://:9092"}, {name: KAFKA_ADVERTISED_LISTENERS, value: "APPS://bus.data:9092"},
    {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:SSL"}, {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS},
    {name: KAFKA_LISTENER_NAME_APPS_SSL_ENGINE_FACTORY_CLASS, value: dev.sluice.kafka.MeshIdentitySslEngineFactory}]}]}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: feed, namespace: web}, spec: {template: {spec: {containers: [{name: app, image: feed, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "bus.data:9092"}]}]}}}}
`
	ingress := func(more string) string {
		return object("networking.istio.io/v1", "Sidecar", "data", "{ingress: [{port: {number: 7071, protocol: HTTP}}"+more+"]}")
	}
	filter := func(revision string) string {
		return "---\n{apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: sluice-identity-9092, namespace: data, labels: {istio.io/rev: " + revision + "}}, " +
			"spec: {workloadSelector: {labels: {sluice.dev/identity-9092: mesh}}}}\n"
	}
	const rejects = "no bus.data:9092: listener APPS uses mesh identity, but "
	for more, want := range map[string]string{
		"":          "yes",
		ingress(""): rejects + "Sidecar data/x has ingress listeners",
		ingress(", {port: {number: 9092, protocol: TCP, name: tcp-9092}}"): "yes",
		filter("one"): "yes",
		filter("two"): rejects + "EnvoyFilter data/sluice-identity-9092 has the label istio.io/rev: two",
		"---\n{apiVersion: v1, kind: Namespace, metadata: {name: istio-system, annotations: {topology.istio.io/controlPlaneClusters: west}}}\n": "unknown",
	} {
		expectRows(t, rowsOf(t, files+more, "feed"), want)
	}
}
