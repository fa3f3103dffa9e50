package links_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestTheMeshLetsOutWhatItKnows(t *testing.T) {
	const (
		only  = "outboundTrafficPolicy: {mode: REGISTRY_ONLY}"
		entry = "apiVersion: networking.istio.io/v1\nkind: ServiceEntry\nmetadata: {name: cloud, namespace: events}\nspec: {hosts: ['*.kafka.example.org'], ports: [{number: 9092, name: tcp, protocol: TCP}]}\n"
	)
	for _, test := range []struct {
		name, config, entry, from, to string
		want                          mesh.Answer
		because                       string
	}{
		{"to anybody", "{}", "", "orders", "b-1.kafka.example.org", mesh.Unknown, "the mesh lets it out"},
		{"to nobody", only, "", "orders", "b-1.kafka.example.org", mesh.No, "lets nothing out"},
		{"to whom a ServiceEntry names", only, entry, "orders", "b-1.kafka.example.org", mesh.Unknown, "the mesh lets it out"},
		{"not to others", only, entry, "orders", "b-1.kafka.example.com", mesh.No, "lets nothing out"},
		{"not for others", only, strings.Replace(entry, "spec: {", "spec: {exportTo: [.], ", 1), "orders", "b-1.kafka.example.org", mesh.No, "lets nothing out"},
		{"on another port", only, strings.Replace(entry, "9092", "9094", 1), "orders", "b-1.kafka.example.org", mesh.No, "lets nothing out"},
		{"where a Sidecar decides", only, entry + "---\n" + sidecar("name: own", "shop", "{egress: [{hosts: [./*]}]}"), "orders", "b-1.kafka.example.org", mesh.Unknown, "Sidecar shop/own"},
		{"without a sidecar", only, "", "legacy", "b-1.kafka.example.org", mesh.Unknown, "the mesh lets it out"},
		{"with one, perhaps", only, "", "stranger", "b-1.kafka.example.org", mesh.Unknown, "whether stranger has a sidecar"},
		{"to an address", "{}", "", "orders", "10.1.2.3", mesh.Unknown, "whose address 10.1.2.3 is"},
		{"to a Service", "{}", "", "orders", "kafka.events", "", ""},
		{"to a Service that is not there", "{}", "", "orders", "broker.events", "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := clusterOf(t, shop, elsewhere, meshConfig(test.config), test.entry)
			entries, _ := c.state.Objects(t.Context(), surroundings.ServiceEntry, "events")
			got := links.Beyond(t.Context(), c.state, c.ends[test.from], test.to, 9092, entries)
			if got == nil {
				got = &links.Connection{}
			}
			if got.Answer != test.want || !strings.Contains(got.Because, test.because) {
				t.Errorf("got %s: %s", got.Answer, got.Because)
			}
		})
	}
}
