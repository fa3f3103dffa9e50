package pods_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/workload"
)

func TestTemplateAwaitsPlugin(t *testing.T) {
	const (
		podSet = `{apiVersion: core.strimzi.io/v1, kind: StrimziPodSet, metadata: {name: shop-a}, spec: {pods: [{apiVersion: v1, kind: Pod,
  metadata: {name: shop-a-0, labels: {strimzi.io/cluster: shop, sidecar.istio.io/inject: "true"}, annotations: {sluice.dev/principal-builder: enforce}},
  spec: {volumes: [{name: config, configMap: {name: shop-a-0}}], containers: [{name: kafka, image: "quay.io/strimzi/kafka:1.2.0-kafka-4.3.1",
  args: [/opt/kafka/kafka_run.sh], volumeMounts: [{name: config, mountPath: /opt/kafka/custom-config/}]}]}}]}}`
		counting = `client.quota.callback.class=dev.sluice.kafka.MeshQuotaCallback\n`
		broker   = counting + `listeners=APPS://:9092\nlistener.security.protocol.map=APPS:SSL\n` +
			`listener.name.apps.ssl.engine.factory.class=dev.sluice.kafka.MeshIdentitySslEngineFactory\n` +
			`listener.name.apps.principal.builder.class=dev.sluice.kafka.MeshPrincipalBuilder`
	)
	for _, test := range []struct {
		name, from, to, config string
		found                  string
		headerless             int
	}{
		{"identity is requested", "", "", broker, "unknown", 0},
		{"a controller needs no request", "sluice.dev/principal-builder: enforce", "", counting + "process.roles=controller", "unknown", 0},
		{"the mutator is off", "enforce", `"off"`, broker, "no", 9092},
		{"no sidecar will be injected", `inject: "true"`, `inject: "false"`, broker, "no", 9092},
		{"sidecar injected without the plugin", "spec: {volumes", "spec: {initContainers: [{name: istio-proxy, restartPolicy: Always}], volumes", broker, "no", 9092},
	} {
		state := factstest.Described(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: shop-a-0}, data: {server.config: "`+test.config+`"}}`)
		w := workload.Recognise(t.Context(), documenttest.Parse(t, strings.Replace(podSet, test.from, test.to, 1)), "kafka", state)
		got := factstest.Named(policies.Facts(t.Context(), w, state)[0])
		if got["plug_in_found"] != test.found || got["headerless_port"] != test.headerless || test.config == broker && got["principal_builder_found"] != test.found {
			t.Errorf("%s: plugin %v, principal builder %v, headerless port %v", test.name, got["plug_in_found"], got["principal_builder_found"], got["headerless_port"])
		}
	}
}
