package links_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestExternalHosts(t *testing.T) {
	const (
		only  = "outboundTrafficPolicy: {mode: REGISTRY_ONLY}"
		entry = "apiVersion: networking.istio.io/v1\nkind: ServiceEntry\nmetadata: {name: cloud, namespace: events}\nspec: {hosts: ['*.kafka.example.org'], ports: [{number: 9092, name: tcp, protocol: TCP}]}\n"
	)
	for _, test := range []struct {
		name, config, entry, from, to string
		want                          mesh.Answer
		because                       string
	}{
		{"ALLOW_ANY", "{}", "", "orders", "b-1.kafka.example.org", mesh.Unknown, "the mesh allows the connection"},
		{"REGISTRY_ONLY", only, "", "orders", "b-1.kafka.example.org", mesh.No, "blocks hosts that are not in the mesh registry"},
		{"a host in a ServiceEntry", only, entry, "orders", "b-1.kafka.example.org", mesh.Unknown, "the mesh allows the connection"},
		{"another host, through an entry without addresses", only, entry, "orders", "b-1.kafka.example.com", mesh.Unknown, "the mesh allows the connection"},
		{"a TCP entry that resolves several hosts", "{}", strings.Replace(entry, "hosts: ['*.kafka.example.org']", "resolution: DNS, hosts: [b-1.kafka.example.org, b-2.kafka.example.org]", 1), "orders", "b-1.kafka.example.org", mesh.No, "to one host"},
		{"an entry by address", only, strings.Replace(entry, "spec: {", "spec: {addresses: [192.0.2.0/24], ", 1), "orders", "b-1.kafka.example.org", mesh.Unknown, "matches by address"},
		{"another host", only, strings.Replace(entry, "TCP", "TLS", 1), "orders", "b-1.kafka.example.com", mesh.No, "blocks hosts that are not in the mesh registry"},
		{"a ServiceEntry that is not exported", only, strings.Replace(entry, "spec: {", "spec: {exportTo: [.], ", 1), "orders", "b-1.kafka.example.org", mesh.No, "blocks hosts that are not in the mesh registry"},
		{"on another port", only, strings.Replace(entry, "9092", "9094", 1), "orders", "b-1.kafka.example.org", mesh.No, "blocks hosts that are not in the mesh registry"},
		{"a Sidecar that does not import the entry", only, entry + "---\n" + sidecar("name: own", "shop", "{egress: [{hosts: [./*]}]}"), "orders", "b-1.kafka.example.org", mesh.No, "blocks hosts"},
		{"without a sidecar", only, "", "legacy", "b-1.kafka.example.org", mesh.Unknown, "the mesh allows the connection"},
		{"unknown sidecar", only, "", "stranger", "b-1.kafka.example.org", mesh.Unknown, "whether stranger has a sidecar"},
		{"to an address", "{}", "", "orders", "10.1.2.3", mesh.Unknown, "the owner of IP address 10.1.2.3 is unknown"},
		{"to a Service", "{}", "", "orders", "kafka.events", "", ""},
		{"to a missing Service", "{}", "", "orders", "broker.events", "", ""},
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
