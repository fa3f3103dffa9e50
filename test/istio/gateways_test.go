package istio

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	listener "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	tcp "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"istio.io/istio/pilot/pkg/config/kube/crd"
	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pilot/test/xds"
	"istio.io/istio/pkg/config/constants"
	"istio.io/istio/pkg/log"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// If the gateway terminates TLS, Istio gives each server the route of the first VirtualService and
// ignores SNI, so clients reach the wrong broker.
func TestTLSTerminationRoutesAllHostsToOneBroker(t *testing.T) {
	for _, scope := range log.Scopes() {
		scope.SetOutputLevel(log.NoneLevel)
	}
	for mode, want := range map[string]map[string]string{
		"SIMPLE, credentialName: kafka": {"a.example.org": "events", "b.example.org": "events"},
		"PASSTHROUGH":                   {"a.example.org": "events", "b.example.org": "orders"},
	} {
		objects := []string{object("networking.istio.io/v1", "Gateway", "events", "edge", "", "selector: {istio: edge}",
			"servers: [{port: {number: 9094, name: tls-kafka, protocol: TLS}, hosts: ['*.example.org'], tls: {mode: "+mode+"}}]")}
		for i, to := range []string{"events", "orders"} {
			host := string(rune('a'+i)) + ".example.org"
			route := "route: [{destination: {host: kafka." + to + ".svc.cluster.local, port: {number: 9092}}}]"
			objects = append(objects, object("networking.istio.io/v1", "VirtualService", "events", "broker-"+to, fmt.Sprintf(", creationTimestamp: '2026-01-0%dT00:00:00Z'", i+1),
				"gateways: [edge]", "hosts: ["+host+"]", "tcp: [{"+route+"}]", "tls: [{match: [{sniHosts: ["+host+"]}], "+route+"}]"))
		}
		listeners := listenersOf(t, objects)
		for host, namespace := range want {
			if got := leads(t, listeners[9094], host); got != "outbound|9092||kafka."+namespace+".svc.cluster.local" {
				t.Errorf("%s, %s leads to %q", mode, host, got)
			}
		}
	}
}

// The Services behind random gateways.
var behindGateways = []string{
	"apiVersion: v1\nkind: Service\nmetadata: {name: kafka, namespace: events}\nspec: {clusterIP: 10.96.0.1, ports: [{name: tcp-kafka, port: 9092}]}\n",
	"apiVersion: v1\nkind: Service\nmetadata: {name: kafka, namespace: orders}\nspec: {clusterIP: 10.96.0.2, ports: [{name: tcp-kafka, port: 9092}, {name: tcp-other, port: 9093}]}\n",
}

// The modeled route of an external connection must match the gateway config that istiod generates.
func TestGatewayRoutesMatchIstio(t *testing.T) {
	for _, scope := range log.Scopes() {
		scope.SetOutputLevel(log.NoneLevel)
	}
	led, passed, compared := 0, 0, 0
	for seed := range uint64(150) {
		objects := randomGateway(rand.New(rand.NewPCG(seed, 1)))
		t.Run(fmt.Sprintf("gateway=%d", seed), func(t *testing.T) {
			listeners := listenersOf(t, objects)
			around := surroundingstest.Whole{Files: surroundingstest.Files(t, append(objects, behindGateways...)...)}
			var routes []links.Routes
			for _, namespace := range []string{"events", "orders"} {
				found, _ := around.Objects(t.Context(), surroundings.VirtualService, namespace)
				for _, object := range found {
					routes = append(routes, links.Routes{Object: object, Namespace: namespace})
				}
			}
			ways := links.WaysBy(t.Context(), around, routes)
			for _, port := range []int{9094, 9095} {
				for _, host := range []string{"a.example.org", "b.example.org", "c.example.org", "example.com"} {
					want, got := leads(t, listeners[port], host), ""
					if way := links.Choose(ways, host, port); way != nil {
						service, number := way.Leads(t.Context(), around)
						got = fmt.Sprintf("outbound|%d||%s", number, service)
						if way.Instead(t.Context(), around, host) != nil {
							passed++
						}
					}
					compared++
					if want != "" {
						led++
					}
					if got != want {
						t.Errorf("%s:%d: Istio leads to %q, and we to %q\n%s", host, port, want, got, strings.Join(objects, "---\n"))
					}
				}
			}
		})
	}
	if 5*led < compared || 100*passed < compared {
		t.Errorf("only %d of %d connections lead somewhere, and %d to another Service than their name wants: these gateways prove little", led, compared, passed)
	}
}

func pick(r *rand.Rand, of ...string) string { return of[r.IntN(len(of))] }

// randomGateway is a Gateway with two servers, and VirtualServices for it.
func randomGateway(r *rand.Rand) []string {
	var servers []string
	for _, port := range []int{9094, 9095} {
		name, tls := "TCP", ""
		if r.IntN(3) > 0 {
			name, tls = "TLS", ", tls: {mode: "+pick(r, "SIMPLE, credentialName: kafka", "PASSTHROUGH")+"}"
		}
		hosts := "'" + pick(r, "*", "*.example.org", "a.example.org", "events/*.example.org", "./*", "orders/b.example.org", "*/*.example.org") + "'"
		servers = append(servers, fmt.Sprintf("{port: {number: %d, name: p%d, protocol: %s}, hosts: [%s]%s}", port, port, name, hosts, tls))
	}
	objects := []string{object("networking.istio.io/v1", "Gateway", "events", "edge", "", "selector: {istio: edge}", "servers: ["+strings.Join(servers, ", ")+"]")}
	for i := range 1 + r.IntN(3) {
		host := pick(r, "a.example.org", "b.example.org", "*.example.org", "example.com")
		match := func(more string) string {
			fields := pick(r, "port: 9094", "port: 9095", "gateways: [events/edge]", "gateways: [events/other]", "")
			if fields != "" && more != "" {
				more = ", " + more
			}
			return "match: [{" + fields + more + "}]"
		}
		to := func() string {
			return "route: [{destination: {host: " + pick(r, "kafka", "kafka.events.svc.cluster.local", "kafka.orders.svc.cluster.local") + pick(r, "", ", port: {number: 9092}", ", port: {number: 9093}") + "}}]"
		}
		opened := []string{"{" + match("") + ", " + to() + "}", "{" + to() + "}"}
		objects = append(objects, object("networking.istio.io/v1", "VirtualService", pick(r, "events", "orders"), fmt.Sprintf("routes-%d", i),
			fmt.Sprintf(", creationTimestamp: '2026-01-0%dT00:00:00Z'", 9-i),
			"gateways: ["+pick(r, "events/edge", "events/edge", "events/edge", "edge")+"]", "hosts: ['"+host+"']",
			"tcp: ["+strings.Join(opened[r.IntN(2):], ", ")+"]", "tls: [{"+match("sniHosts: ['"+host+"']")+", "+to()+"}]"))
	}
	return objects
}

// listenersOf returns the gateway's generated listeners by port.
func listenersOf(t *testing.T, objects []string) map[int]*listener.Listener {
	t.Helper()
	configs, _, err := crd.ParseInputs(strings.Join(objects, "\n---\n"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range configs {
		configs[i].Domain = "cluster.local"
	}
	istiod := xds.NewFakeDiscoveryServer(t, xds.FakeOptions{KubernetesObjectString: strings.Join(behindGateways, "\n---\n"), Configs: configs})
	labels := map[string]string{"istio": "edge"}
	proxy := istiod.SetupProxy(&model.Proxy{
		Type: model.Router, ID: "edge.istio-ingress", ConfigNamespace: "istio-ingress", Labels: labels, IPAddresses: []string{"10.0.0.1"},
		Metadata: &model.NodeMetadata{Namespace: "istio-ingress", Labels: labels, ClusterID: constants.DefaultClusterName, IstioVersion: "1.31.0"},
	})
	all := map[int]*listener.Listener{}
	for _, each := range istiod.Listeners(proxy) {
		all[int(each.GetAddress().GetSocketAddress().GetPortValue())] = each
	}
	return all
}

// leads returns the cluster for an SNI host: the most specific match wins, and a chain without
// names is the default.
func leads(t *testing.T, l *listener.Listener, host string) string {
	t.Helper()
	cluster, longest := "", -1
	for _, chain := range l.GetFilterChains() {
		names := chain.GetFilterChainMatch().GetServerNames()
		length := 0
		if len(names) > 0 {
			i := slices.IndexFunc(names, func(name string) bool {
				return name == host || strings.HasPrefix(name, "*") && strings.HasSuffix(host, name[1:])
			})
			if i < 0 {
				continue
			}
			length = len(names[i])
		}
		for _, filter := range chain.GetFilters() {
			settings := &tcp.TcpProxy{}
			if filter.GetTypedConfig().MessageIs(settings) && length > longest {
				if err := filter.GetTypedConfig().UnmarshalTo(settings); err != nil {
					t.Fatal(err)
				}
				cluster, longest = settings.GetCluster(), length
			}
		}
	}
	return cluster
}
