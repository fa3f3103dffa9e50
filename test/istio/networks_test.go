package istio

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pilot/test/xds"
	"istio.io/istio/pilot/test/xdstest"
	"istio.io/istio/pkg/cluster"
	istiomesh "istio.io/istio/pkg/config/mesh"
	dnsserver "istio.io/istio/pkg/dns/server"
	"istio.io/istio/pkg/log"
	"istio.io/istio/pkg/network"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

const (
	northBroker = `
apiVersion: v1
kind: Pod
metadata:
  name: kafka-0
  namespace: kafka
  labels: {app: kafka, security.istio.io/tlsMode: istio, topology.istio.io/network: north, topology.istio.io/cluster: brokers}
spec: {hostname: kafka-0, subdomain: nodes, containers: [{name: istio-proxy, image: proxyv2}]}
status: {phase: Running, podIP: 10.1.0.1, conditions: [{type: Ready, status: "True"}]}`
	remoteClient = `
apiVersion: v1
kind: Pod
metadata: {name: client, namespace: shop, labels: {topology.istio.io/network: %s, topology.istio.io/cluster: clients}}
spec: {containers: [{name: istio-proxy, image: proxyv2, env: [{name: ISTIO_META_DNS_CAPTURE, value: "true"}]}]}`
	brokerService = `
apiVersion: v1
kind: Service
metadata: {name: %[1]s, namespace: kafka}
spec: {clusterIP: %[2]s, selector: {app: kafka}, ports: [{name: tcp, port: 9092}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: %[1]s, namespace: kafka, labels: {kubernetes.io/service-name: %[1]s}}
addressType: IPv4
ports: [{name: tcp, port: 9092}]
endpoints: [{addresses: [10.1.0.1], targetRef: {kind: Pod, name: kafka-0, namespace: kafka}}]`
	serviceCopy = `
apiVersion: v1
kind: Service
metadata: {name: kafka-0-mesh, namespace: kafka, labels: {sluice.dev/remote-copy: "true"}}
spec: {clusterIP: 10.97.0.1, ports: [{name: tcp, port: 9092}]}`
	eastWestService = `
apiVersion: v1
kind: Service
metadata: {name: eastwest, namespace: istio-system, labels: {topology.istio.io/network: north}}
spec: {type: LoadBalancer, clusterIP: 10.96.0.2, selector: {istio: eastwest}, ports: [{name: tls, port: 15443}]}
status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}`
	eastWestGateway = `
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: cross-network, namespace: istio-system}
spec:
  selector: {istio: eastwest}
  servers: [{port: {number: 15443, name: tls, protocol: TLS}, tls: {mode: AUTO_PASSTHROUGH}, hosts: ["*.local"]}]`
	withoutMTLS = `
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: plain, namespace: kafka}
spec: {host: "*.kafka.svc.cluster.local", trafficPolicy: {tls: {mode: DISABLE}}}`

	brokerHost = "kafka-0-mesh.kafka.svc.cluster.local"
	podHost    = "kafka-0.nodes.kafka.svc.cluster.local"
)

// For a client in another cluster, package links must agree with the endpoints and names that one
// istiod, which reads both clusters, gives its sidecar.
func TestOtherClustersMatchIstio(t *testing.T) {
	const local = `{serviceSettings: [{settings: {clusterLocal: true}, hosts: ["*.kafka.svc.cluster.local"]}`
	for name, test := range map[string]struct {
		network, config, rule string
		// endpoint is where the broker's Service leads, if anywhere.
		endpoint string
	}{
		"two networks":               {"south", "{}", "", "192.0.2.1:15443"},
		"two networks without mTLS":  {"south", "{}", withoutMTLS, ""},
		"two networks, clusterLocal": {"south", local + "]}", "", ""},
		"an exception":               {"south", local + ", {settings: {clusterLocal: false}, hosts: [" + brokerHost + "]}]}", "", "192.0.2.1:15443"},
		"one network":                {"north", "{}", "", "10.1.0.1:9092"},
		"one network without mTLS":   {"north", "{}", withoutMTLS, "10.1.0.1:9092"},
		"one network, clusterLocal":  {"north", local + "]}", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			home := []string{northBroker, fmt.Sprintf(brokerService, "kafka-0-mesh", "10.96.0.1"), fmt.Sprintf(brokerService, "nodes", "None"), eastWestService}
			endpoints, hasPodName := remoteView(t, home, test.config, test.rule, test.network)
			if got := strings.Join(endpoints, ","); got != test.endpoint {
				t.Fatalf("istiod gives the endpoints %q, want %q", got, test.endpoint)
			}
			state := surroundingstest.Whole{Files: surroundingstest.Files(t, append(home, serviceCopy, eastWestGateway, test.rule,
				"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: istio, namespace: istio-system}\ndata: {mesh: '"+test.config+"'}\n")...)}
			servers := []*links.Server{{End: endOf(t, northBroker, state)}}
			for host, works := range map[string]bool{brokerHost: len(endpoints) > 0, podHost: hasPodName} {
				c := links.Judge(t.Context(), state, endOf(t, fmt.Sprintf(remoteClient, test.network), state), host, 9092, servers)
				got := mesh.Yes
				for _, hop := range c.Hops[:slices.IndexFunc(c.Hops, func(hop links.Hop) bool { return hop.Name == "listener" })] {
					if hop.Answer != "" {
						got = mesh.All(got, hop.Answer)
					}
				}
				if got != mesh.AnswerOf(works) {
					t.Errorf("%s: Sluice says %s (%s), and with Istio it works: %t", host, got, c.Because, works)
				}
			}
		})
	}
}

// remoteView returns the endpoints of the broker's Service for a sidecar in the clients' cluster,
// and whether its DNS proxy has the pod's name.
func remoteView(t *testing.T, home []string, meshConfig, rule, on string) (endpoints []string, hasPodName bool) {
	t.Helper()
	for _, scope := range log.Scopes() {
		scope.SetOutputLevel(log.NoneLevel)
	}
	config, err := istiomesh.ApplyMeshConfig(meshConfig, istiomesh.DefaultMeshConfig())
	if err != nil {
		t.Fatal(err)
	}
	istiod := xds.NewFakeDiscoveryServer(t, xds.FakeOptions{
		DefaultClusterName: "clients", MeshConfig: config, ConfigString: rule,
		KubernetesObjectStringByCluster: map[cluster.ID]string{"brokers": strings.Join(home, "\n---\n"), "clients": serviceCopy},
	})
	client := istiod.SetupProxy(&model.Proxy{
		ID: "client.shop", ConfigNamespace: "shop", IPAddresses: []string{"10.2.0.1"},
		Metadata: &model.NodeMetadata{Namespace: "shop", ClusterID: "clients", Network: network.ID(on), DNSCapture: true},
	})
	names := dnsserver.BuildNameTable(dnsserver.Config{Node: client, Push: istiod.PushContext(), MulticlusterHeadlessEnabled: true}).GetTable()
	if got := names[brokerHost].GetIps(); !slices.Equal(got, []string{"10.97.0.1"}) {
		t.Errorf("the name resolves to %v, and not to the copy", got)
	}
	return xdstest.ExtractLoadAssignments(istiod.Endpoints(client))["outbound|9092||"+brokerHost], names[podHost] != nil
}

func endOf(t *testing.T, pod string, state surroundings.Surroundings) *links.End {
	t.Helper()
	root, err := document.ReadText(pod)
	if err != nil {
		t.Fatal(err)
	}
	return links.NewEnd(t.Context(), surroundings.Object{Root: root}, "", state)
}

// Package links ignores AuthorizationPolicies on an east-west gateway, because istiod gives its
// AUTO_PASSTHROUGH chains no RBAC filter. The PASSTHROUGH server shows that the policy selects it.
func TestAutoPassthroughHasNoAuthorization(t *testing.T) {
	const config = eastWestGateway + `
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: routed, namespace: istio-system}
spec:
  selector: {istio: eastwest}
  servers: [{port: {number: 16443, name: tls, protocol: TLS}, tls: {mode: PASSTHROUGH}, hosts: [kafka.example.org]}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: routed, namespace: istio-system}
spec:
  hosts: [kafka.example.org]
  gateways: [routed]
  tls: [{match: [{sniHosts: [kafka.example.org]}], route: [{destination: {host: ` + brokerHost + `}}]}]
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: allow-nothing, namespace: istio-system}
spec: {}`
	istiod := xds.NewFakeDiscoveryServer(t, xds.FakeOptions{
		ConfigString: config, KubernetesObjectString: northBroker + "\n---" + fmt.Sprintf(brokerService, "kafka-0-mesh", "10.96.0.1"),
	})
	labels := map[string]string{"istio": "eastwest"}
	listeners := istiod.Listeners(istiod.SetupProxy(&model.Proxy{
		Type: model.Router, ConfigNamespace: "istio-system", Labels: labels, Metadata: &model.NodeMetadata{Namespace: "istio-system", Labels: labels},
	}))
	for name, want := range map[string]bool{"0.0.0.0_15443": false, "0.0.0.0_16443": true} {
		chains := xdstest.ExtractListener(name, listeners).GetFilterChains()
		if len(chains) == 0 {
			t.Errorf("listener %s has no filter chain", name)
		}
		for _, chain := range chains {
			got := false
			for _, filter := range chain.GetFilters() {
				got = got || filter.GetName() == "envoy.filters.network.rbac"
			}
			if got != want {
				t.Errorf("listener %s has an RBAC filter: %t, want %t", name, got, want)
			}
		}
	}
}
