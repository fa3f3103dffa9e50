package links_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// gateway returns a Gateway with one server in the namespace events.
func gateway(server string) string {
	return "apiVersion: networking.istio.io/v1\nkind: Gateway\nmetadata: {name: edge, namespace: events}\nspec: {selector: {istio: edge}, servers: [{" + server + "}]}\n"
}

// virtualService returns a VirtualService bound to that Gateway.
func virtualService(name, hosts, routes string) string {
	return "apiVersion: networking.istio.io/v1\nkind: VirtualService\nmetadata: {name: " + name + ", namespace: events}\nspec: {gateways: [edge], hosts: [" + hosts + "], " + routes + "}\n"
}

// to returns a route to a Service.
func to(host string) string {
	return "route: [{destination: {host: " + host + ", port: {number: 9092}}}]"
}

func (c *cluster) paths() []*links.IngressPath {
	found, _ := c.state.Objects(c.t.Context(), surroundings.VirtualService, "events")
	var all []links.Routes
	for _, object := range found {
		all = append(all, links.Routes{Object: object, Namespace: "events"})
	}
	return links.WaysBy(c.t.Context(), c.state, all)
}

const (
	openServer   = "port: {number: 9094, name: tcp-kafka, protocol: TCP}, hosts: ['*']"
	secureServer = "port: {number: 9094, name: tls-kafka, protocol: TLS}, hosts: ['*.example.org'], tls: "
)

// A test in test/istio checks these cases against Istio's own code.
func TestIngressPaths(t *testing.T) {
	everything, first := virtualService("kafka", "'*'", "tcp: [{"+to("kafka")+"}]"), virtualService("first", "kafka-0.example.org", "tcp: [{"+to("kafka")+"}]")
	for _, test := range []struct{ name, manifests, want string }{
		{"by a port", gateway(openServer) + "---\n" + everything, "*:9094"},
		{"by a port, for one name", gateway(openServer) + "---\n" + first, "kafka-0.example.org:9094"},
		{"by the port of a match", gateway(openServer) + "---\n" + virtualService("kafka", "'*'", "tcp: [{match: [{port: 9095}], "+to("brokers")+"}, {match: [{port: 9094}], "+to("kafka")+"}]"), "*:9094"},
		{"by a match for another port", gateway(openServer) + "---\n" + virtualService("kafka", "'*'", "tcp: [{match: [{port: 9095}], "+to("kafka")+"}]"), ""},
		{"by a match for another Gateway", gateway(openServer) + "---\n" + virtualService("kafka", "'*'", "tcp: [{match: [{gateways: [shop/edge]}], "+to("kafka")+"}]"), ""},
		{"by a name, with TLS termination", gateway(secureServer+"{mode: SIMPLE}") + "---\n" + first, "kafka-0.example.org:9094"},
		{"by a name, with TLS passthrough", gateway(secureServer+"{mode: PASSTHROUGH}") + "---\n" + virtualService("kafka", "kafka-0.example.org", "tls: [{match: [{port: 9094, sniHosts: [kafka-0.example.org]}], "+to("kafka")+"}]"), "kafka-0.example.org:9094"},
		{"by tcp routes, with TLS passthrough", gateway(secureServer+"{mode: PASSTHROUGH}") + "---\n" + first, ""},
		{"for a name that the server does not have", gateway(secureServer+"{mode: SIMPLE}") + "---\n" + virtualService("kafka", "kafka.example.com", "tcp: [{"+to("kafka")+"}]"), ""},
		{"for a server of another namespace", gateway(strings.Replace(openServer, "'*'", "shop/*", 1)) + "---\n" + everything, ""},
		{"for a server in the same namespace", gateway(strings.Replace(openServer, "'*'", "./*", 1)) + "---\n" + everything, "*:9094"},
		{"by HTTP", gateway("port: {number: 80, name: http, protocol: HTTP}, hosts: ['*']") + "---\n" + everything, ""},
		{"by a missing Gateway", everything, ""},
		{"by two VirtualServices on the same port", gateway(openServer) + "---\n" + everything + "---\n" + first, ""},
		{"by two VirtualServices on the same port for different Services", gateway(openServer) + "---\n" + everything + "---\n" + strings.Replace(first, "host: kafka,", "host: brokers,", 1), "kafka-0.example.org:9094"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got []string
			for _, path := range clusterOf(t, shop, test.manifests).paths() {
				got = append(got, fmt.Sprintf("%s:%d", path.Host, path.Port))
			}
			if strings.Join(got, " ") != test.want {
				t.Errorf("got %q", got)
			}
		})
	}
}

func TestExternalAdvertisedAddress(t *testing.T) {
	ports := func(clients, outside string) []links.ListeningPort {
		return []links.ListeningPort{{Number: 9092, Name: "CLIENTS", TLS: mesh.No, Advertised: clients}, {Number: 9095, Name: "OUTSIDE", TLS: mesh.Yes, Advertised: outside}}
	}
	inside, own := ports("kafka-0.brokers.events.svc.cluster.local:9092", ""), ports("kafka.events:9092", "kafka-0.example.org:9094")
	for _, test := range []struct {
		name, server, service string
		ports                 []links.ListeningPort
		want                  mesh.Answer
		code                  verdict.Code
		// message must appear in the reason or the fix.
		message string
	}{
		{"names of pods", openServer, "kafka", inside, mesh.No, verdict.LinkAdvertised, "add an external listener"},
		{"a Service name, with an external listener available", openServer, "kafka", own, mesh.No, verdict.LinkAdvertised, "route to pod port 9095, whose listener OUTSIDE"},
		{"localhost", openServer, "kafka", ports("localhost:9092", ""), mesh.No, verdict.LinkAdvertised, "is the client itself"},
		{"a name of the gateway", openServer, "kafka", ports("kafka.example.org:9094", ""), mesh.Yes, "", ""},
		{"a name that the route does not list", openServer, "kafka", ports("kafka-0.example.org:9094", ""), mesh.Unknown, "", "no known gateway routes"},
		{"a port without a server", openServer, "kafka", ports("kafka.example.org:9095", ""), mesh.Unknown, "", "no known gateway routes"},
		{"no address", openServer, "kafka", ports(links.NotAdvertised, ""), mesh.No, verdict.LinkAdvertised, "does not advertise"},
		{"an unknown address", openServer, "kafka", ports("", ""), mesh.Unknown, "", "the advertised address is unknown"},
		{"a variable", openServer, "kafka", ports("$HOST_IP:9094", ""), mesh.Unknown, "", "the advertised address is unknown"},
		{"by a fully qualified name", openServer, "kafka.events.svc.cluster.local", ports("kafka.example.org:9094", ""), mesh.Yes, "", ""},
		{"by a partially qualified name", openServer, "kafka.events", ports("kafka-0.example.org:9094", ""), mesh.No, verdict.LinkNoService, "use kafka.events.svc.cluster.local"},
		{"by a headless Service", openServer, "brokers", ports("kafka.example.org:9094", ""), mesh.Yes, "", ""},
		{"TLS terminated for a plaintext listener", secureServer + "{mode: SIMPLE}", "kafka", ports("kafka-0.example.org:9094", ""), mesh.Yes, "", ""},
		{"TLS terminated for a TLS listener", secureServer + "{mode: SIMPLE}", "secure", own, mesh.No, verdict.LinkGatewayTLS, "PASSTHROUGH"},
		{"TLS passed to a plaintext listener", secureServer + "{mode: PASSTHROUGH}", "kafka", ports("kafka-0.example.org:9094", ""), mesh.No, verdict.LinkGatewayTLS, "SIMPLE or MUTUAL"},
	} {
		t.Run(test.name, func(t *testing.T) {
			routes := "tcp: [{" + to(test.service) + "}], tls: [{match: [{sniHosts: [kafka.example.org]}], " + to(test.service) + "}]"
			const secure = "apiVersion: v1\nkind: Service\nmetadata: {name: secure, namespace: events}\nspec: {selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092, targetPort: 9095}]}\n"
			c := clusterOf(t, shop, secure, gateway(test.server), virtualService("kafka", "kafka.example.org", routes))
			path := c.paths()[0]
			got := path.Follow(t.Context(), c.state, "kafka.example.org", c.all, []*links.Server{{End: c.ends["kafka"], Ports: test.ports, Complete: true}})
			if got.Answer != test.want || !strings.Contains(got.Because+got.Fix, test.message) {
				t.Errorf("got %s: %s; %s", got.Answer, got.Because, got.Fix)
			}
			if test.code != "" && !slices.ContainsFunc(got.Hops, func(hop links.Hop) bool { return hop.Answer == mesh.No && hop.Code == test.code }) {
				t.Errorf("no hop fails with %s: %+v", test.code, got.Hops)
			}
		})
	}
}

// A server that terminates TLS has one route for all hostnames.
func TestGatewayUsesOldestVirtualService(t *testing.T) {
	aged := func(manifest, age string) string {
		return strings.Replace(manifest, "namespace: events}", "namespace: events"+age+"}", 1)
	}
	first := virtualService("first", "kafka-0.example.org", "tcp: [{"+to("kafka")+"}]")
	second := virtualService("second", "kafka-1.example.org", "tcp: [{"+to("brokers")+"}]")
	passing := func(manifest, host string) string {
		return strings.Replace(manifest, "tcp: [{", "tls: [{match: [{sniHosts: ["+host+"]}], ", 1)
	}
	const older, younger = ", creationTimestamp: '2026-01-01T00:00:00Z'", ", creationTimestamp: '2026-01-02T00:00:00Z'"
	for _, test := range []struct{ name, server, first, second, host, fix string }{
		{"the oldest", secureServer + "{mode: SIMPLE}", aged(first, older), aged(second, younger), "kafka-0.example.org", ""},
		{"the other", secureServer + "{mode: SIMPLE}", aged(first, older), aged(second, younger), "kafka-1.example.org", "add a Gateway server"},
		{"unknown order", secureServer + "{mode: SIMPLE}", first, second, "kafka-0.example.org", "add a Gateway server"},
		{"without TLS", openServer, first, second, "kafka-1.example.org", "add a Gateway port"},
		{"same destination", secureServer + "{mode: SIMPLE}", aged(first, older), aged(strings.Replace(second, "host: brokers", "host: kafka", 1), younger), "kafka-1.example.org", ""},
		{"TLS passthrough", secureServer + "{mode: PASSTHROUGH}", passing(first, "kafka-0.example.org"), passing(second, "kafka-1.example.org"), "kafka-1.example.org", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			tls := mesh.No
			if strings.Contains(test.server, "PASSTHROUGH") {
				tls = mesh.Yes
			}
			c := clusterOf(t, shop, gateway(test.server), test.first, test.second)
			servers := []*links.Server{{End: c.ends["kafka"], Ports: []links.ListeningPort{{Number: 9092, Name: "OUTSIDE", TLS: tls, Advertised: "kafka-0.example.org:9094"}}}}
			got := links.Choose(c.paths(), test.host, 9094).Follow(t.Context(), c.state, test.host, c.all, servers)
			ended := slices.ContainsFunc(got.Hops, func(hop links.Hop) bool { return hop.Code == verdict.LinkOneRoute && hop.Answer == mesh.No })
			if ended != (test.fix != "") || !strings.HasPrefix(got.Fix, test.fix) {
				t.Errorf("got %s: %s; %s", got.Answer, got.Because, got.Fix)
			}
		})
	}
}

// Policies treat a gateway like any other client, by its service account.
func TestPoliciesApplyToGateway(t *testing.T) {
	const pods = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: edge, namespace: shop}
spec: {template: {metadata: {labels: {istio: edge}}, spec: {serviceAccountName: edge, containers: [{name: istio-proxy, image: auto}]}}}
`
	for account, want := range map[string]mesh.Answer{"edge": mesh.Yes, "orders": mesh.No} {
		c := clusterOf(t, shop, pods, gateway(openServer), virtualService("kafka", "'*'", "tcp: [{"+to("kafka")+"}]"), allow("from: [{source: {principals: [cluster.local/ns/shop/sa/"+account+"]}}]"))
		servers := []*links.Server{{End: c.ends["kafka"], Ports: []links.ListeningPort{{Number: 9092, Name: "CLIENTS", TLS: mesh.No, Advertised: "kafka-0.example.org:9094"}}}}
		if got := c.paths()[0].Follow(t.Context(), c.state, "kafka.example.org", c.all, servers); got.Answer != want {
			t.Errorf("a policy for %s: got %s, %s", account, got.Answer, got.Because)
		}
	}
	if got := links.Astray("kafka.example.org", 9094); got.Answer != mesh.Unknown || got.From.Object != links.Outside {
		t.Errorf("without an ingress path: %+v", got)
	}
}
