package links_test

import (
	"testing"

	"github.com/sluice-dev/sluice/links"
)

// sidecar is a Sidecar resource; metadata begins with its name.
func sidecar(metadata, namespace, spec string) string {
	return "apiVersion: networking.istio.io/v1\nkind: Sidecar\nmetadata: {" + metadata + ", namespace: " + namespace + "}\nspec: " + spec + "\n---\n"
}

// A test in test/istio compares all of this with Istio's own code.
func TestASidecarResourceDecidesWhatAClientKnows(t *testing.T) {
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
		{"its own namespace alone", sidecar(first, "shop", own), links.Plain, false},
		{"that of Kafka, too", sidecar(first, "shop", "{egress: [{hosts: [./*, events/*]}]}"), links.Mutual, false},
		{"Kafka by its name", sidecar(first, "shop", "{egress: [{hosts: [events/kafka.events.svc.cluster.local]}]}"), links.Mutual, false},
		{"all but those of its namespace", sidecar(first, "shop", "{egress: [{hosts: ['*/*', ~events/*]}]}"), links.Plain, false},
		{"nothing", sidecar(first, "shop", "{egress: [{hosts: [~/*]}]}"), links.Plain, false},
		{"on this port", sidecar(first, "shop", "{egress: [{port: {number: 9092, protocol: TCP, name: kafka}, hosts: ['*/*']}]}"), links.Mutual, false},
		{"on another port", sidecar(first, "shop", "{egress: [{port: {number: 8080, protocol: HTTP, name: web}, hosts: ['*/*']}]}"), links.Plain, false},

		{"for other pods", sidecar(first, "shop", "{workloadSelector: {labels: {app: payments}}, egress: [{hosts: [./*]}]}"), links.Mutual, false},
		{"for these pods before all", sidecar(first, "shop", own) + sidecar(second, "shop", "{workloadSelector: {labels: {app: orders}}, egress: [{hosts: ['*/*']}]}"), links.Mutual, false},
		{"the older of two", sidecar(second, "shop", own) + sidecar("name: c, creationTimestamp: '2026-01-01T00:00:00Z'", "shop", all), links.Mutual, false},
		{"of the mesh", sidecar(first, "istio-system", own), links.Plain, false},
		{"of the mesh, behind that of the namespace", sidecar(first, "istio-system", own) + sidecar(second, "shop", all), links.Mutual, false},

		{"and nothing else gets out", sidecar(first, "shop", "{egress: [{hosts: [./*]}], outboundTrafficPolicy: {mode: REGISTRY_ONLY}}"), links.Unseen, true},
		{"which is what a policy without a mode means", sidecar(first, "shop", "{egress: [{hosts: [./*]}], outboundTrafficPolicy: {}}"), links.Unseen, true},
		{"or the mesh says", sidecar(first, "shop", own) + meshConfig("outboundTrafficPolicy: {mode: REGISTRY_ONLY}"), links.Unseen, true},
		{"unless it is taken back", sidecar(first, "shop", "{egress: [{hosts: [./*]}], outboundTrafficPolicy: {mode: ALLOW_ANY}}") + meshConfig("outboundTrafficPolicy: {mode: REGISTRY_ONLY}"), links.Plain, false},
		{"which does not matter to what is known", meshConfig("outboundTrafficPolicy: {mode: REGISTRY_ONLY}"), links.Mutual, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := clusterOf(t, shop, test.manifests)
			if got := links.Sends(t.Context(), c.state, c.ends["orders"], c.target("kafka", 9092), c.ends["kafka"]); got.Wire != test.want || got.Blocked != test.blocked {
				t.Errorf("got %q: %s", got.Wire, got.Because)
			}
		})
	}
}
