package links_test

import (
	"testing"

	"github.com/sluice-dev/sluice/links"
)

// sidecar returns a Sidecar resource; metadata starts with its name.
func sidecar(metadata, namespace, spec string) string {
	return "apiVersion: networking.istio.io/v1\nkind: Sidecar\nmetadata: {" + metadata + ", namespace: " + namespace + "}\nspec: " + spec + "\n---\n"
}

// A test in test/istio checks these cases against Istio's own code.
func TestSidecarEgress(t *testing.T) {
	const (
		first, second = "name: a, creationTimestamp: '2026-01-01T00:00:00Z'", "name: b, creationTimestamp: '2026-01-02T00:00:00Z'"
		own, all      = "{egress: [{hosts: [./*]}]}", "{egress: [{hosts: ['*/*']}]}"
	)
	for _, test := range []struct {
		name, manifests string
		want            links.Wire
		blocked         bool
	}{
		{"none", "", links.Mutual, false},
		{"all", sidecar(first, "shop", all), links.Mutual, false},
		{"own namespace only", sidecar(first, "shop", own), links.Plain, false},
		{"Kafka's namespace too", sidecar(first, "shop", "{egress: [{hosts: [./*, events/*]}]}"), links.Mutual, false},
		{"Kafka by its name", sidecar(first, "shop", "{egress: [{hosts: [events/kafka.events.svc.cluster.local]}]}"), links.Mutual, false},
		{"all except Kafka's namespace", sidecar(first, "shop", "{egress: [{hosts: ['*/*', ~events/*]}]}"), links.Plain, false},
		{"nothing", sidecar(first, "shop", "{egress: [{hosts: [~/*]}]}"), links.Plain, false},
		{"on this port", sidecar(first, "shop", "{egress: [{port: {number: 9092, protocol: TCP, name: kafka}, hosts: ['*/*']}]}"), links.Mutual, false},
		{"on another port", sidecar(first, "shop", "{egress: [{port: {number: 8080, protocol: HTTP, name: web}, hosts: ['*/*']}]}"), links.Plain, false},

		{"for other pods", sidecar(first, "shop", "{workloadSelector: {labels: {app: payments}}, egress: [{hosts: [./*]}]}"), links.Mutual, false},
		{"a workload selector takes precedence", sidecar(first, "shop", own) + sidecar(second, "shop", "{workloadSelector: {labels: {app: orders}}, egress: [{hosts: ['*/*']}]}"), links.Mutual, false},
		{"the older of two", sidecar(second, "shop", own) + sidecar("name: c, creationTimestamp: '2026-01-01T00:00:00Z'", "shop", all), links.Mutual, false},
		{"mesh default", sidecar(first, "istio-system", own), links.Plain, false},
		{"the namespace default overrides the mesh default", sidecar(first, "istio-system", own) + sidecar(second, "shop", all), links.Mutual, false},

		{"REGISTRY_ONLY", sidecar(first, "shop", "{egress: [{hosts: [./*]}], outboundTrafficPolicy: {mode: REGISTRY_ONLY}}"), links.Unseen, true},
		{"an outbound policy without a mode", sidecar(first, "shop", "{egress: [{hosts: [./*]}], outboundTrafficPolicy: {}}"), links.Unseen, true},
		{"REGISTRY_ONLY in the mesh config", sidecar(first, "shop", own) + meshConfig("outboundTrafficPolicy: {mode: REGISTRY_ONLY}"), links.Unseen, true},
		{"ALLOW_ANY overrides the mesh config", sidecar(first, "shop", "{egress: [{hosts: [./*]}], outboundTrafficPolicy: {mode: ALLOW_ANY}}") + meshConfig("outboundTrafficPolicy: {mode: REGISTRY_ONLY}"), links.Plain, false},
		{"REGISTRY_ONLY with an imported Service", meshConfig("outboundTrafficPolicy: {mode: REGISTRY_ONLY}"), links.Mutual, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := clusterOf(t, shop, test.manifests)
			if got := links.Sends(t.Context(), c.state, c.ends["orders"], c.target("kafka", 9092), c.ends["kafka"]); got.Wire != test.want || got.Blocked != test.blocked {
				t.Errorf("got %q: %s", got.Wire, got.Because)
			}
		})
	}
}
