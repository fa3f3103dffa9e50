package istio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	cluster "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	listener "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	statevalue "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/common/set_filter_state/v3"
	setstate "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/set_filter_state/v3"
	hcm "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tcp "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"
	"istio.io/istio/pilot/pkg/config/kube/crd"
	istiofeatures "istio.io/istio/pilot/pkg/features"
	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pilot/test/xds"
	"istio.io/istio/pkg/config/constants"
	"istio.io/istio/pkg/test"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
)

// The names inside Istio that the EnvoyFilters depend on.
const (
	tunnelListener   = "connect_terminate"
	internalListener = "main_internal"
	peerPrincipalKey = "io.istio.peer_principal"
)

// The TLVs of the PROXY header.
const (
	idFromTunnel = "0xe0 %FILTER_STATE(" + peerPrincipalKey + ":PLAIN)%"
	idFromTLS    = "0xe0 %DOWNSTREAM_PEER_URI_SAN%"
	headerSecret = "0xe1 %ENVIRONMENT(" + identity.SecretVariable + ")%"
)

// brokerObjects are a broker with mesh identity on port 9092, and without it on 9095.
const brokerObjects = `
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: events}
spec:
  clusterIP: None
  selector: {app: kafka}
  ports: [{name: tcp-clients, port: 9092, targetPort: 9092}, {name: tcp-sasl, port: 9095, targetPort: 9095}]
---
apiVersion: v1
kind: Pod
metadata: {name: kafka-0, namespace: events, labels: {app: kafka}}
status: {phase: Running, podIP: 10.0.0.7, podIPs: [{ip: 10.0.0.7}], conditions: [{type: Ready, status: "True"}]}
`

// brokerSidecar describes the proxy that istiod configures. version defaults to istiod's own.
type brokerSidecar struct {
	hbone, waits bool
	version      string
}

// generated is the config of a broker's sidecar.
type generated struct {
	listeners map[string]*listener.Listener
	inbound   *cluster.Cluster
}

func (s brokerSidecar) configWith(t *testing.T, filters ...string) generated {
	t.Helper()
	for _, feature := range []*bool{&istiofeatures.EnableAmbient, &istiofeatures.EnableHBONESend, &istiofeatures.EnableSidecarHBONEListening} {
		test.SetForTest(t, feature, true)
	}
	configs, _, err := crd.ParseInputs(strings.Join(filters, "\n---\n"))
	if err != nil {
		t.Fatal(err)
	}
	istiod := xds.NewFakeDiscoveryServer(t, xds.FakeOptions{KubernetesObjectString: brokerObjects, Configs: configs})
	labels := map[string]string{"app": "kafka", identity.Label(9092): identity.LabelValue}
	metadata := &model.NodeMetadata{
		Namespace: "events", Labels: labels, ClusterID: constants.DefaultClusterName, IstioVersion: cmp.Or(s.version, "1.31.0"),
		EnableHBONE: model.StringBool(s.hbone), ExitOnZeroActiveConnections: model.StringBool(s.waits),
	}
	// EnvoyFilters match the metadata as the proxy sends it.
	metadata.Raw = metadata.ToStruct().AsMap()
	proxy := istiod.SetupProxy(&model.Proxy{ID: "kafka-0.events", ConfigNamespace: "events", Labels: labels, IPAddresses: []string{"10.0.0.7"}, Metadata: metadata})
	config := generated{listeners: map[string]*listener.Listener{}}
	for _, each := range istiod.Listeners(proxy) {
		config.listeners[each.GetName()] = each
	}
	for _, each := range istiod.Clusters(proxy) {
		if each.GetName() == "inbound|9092||" {
			config.inbound = each
		}
	}
	if config.inbound == nil || config.listeners["virtualInbound"] == nil {
		t.Fatal("the sidecar has no inbound config for the broker")
	}
	return config
}

func identityFilters(t *testing.T, namespace string) (first, second string) {
	t.Helper()
	first, err := identity.Filter(9092, namespace)
	if err != nil {
		t.Fatal(err)
	}
	if second, err = identity.HBONEFilter(9092, namespace); err != nil {
		t.Fatal(err)
	}
	return first, second
}

// networkFilter returns the config of a chain's filter with the same type as config.
func networkFilter[M proto.Message](t *testing.T, chain *listener.FilterChain, config M) M {
	t.Helper()
	for _, filter := range chain.GetFilters() {
		if filter.GetTypedConfig().UnmarshalTo(config) == nil {
			return config
		}
	}
	t.Fatalf("filter chain %q has no %T", chain.GetName(), config)
	return config
}

// tunneledProxy returns the tcp_proxy for HBONE connections to a port.
func (g generated) tunneledProxy(t *testing.T, port uint32) *tcp.TcpProxy {
	t.Helper()
	return networkFilter(t, g.chain(t, internalListener, port), &tcp.TcpProxy{})
}

// chain returns a listener's only filter chain for a port.
func (g generated) chain(t *testing.T, name string, port uint32) *listener.FilterChain {
	t.Helper()
	chains := slices.DeleteFunc(slices.Clone(g.listeners[name].GetFilterChains()), func(chain *listener.FilterChain) bool {
		return chain.GetFilterChainMatch().GetDestinationPort().GetValue() != port
	})
	if len(chains) != 1 {
		t.Fatalf("listener %s has %d filter chains for port %d", name, len(chains), port)
	}
	return chains[0]
}

func (g generated) tunnelManager(t *testing.T) *hcm.HttpConnectionManager {
	t.Helper()
	chains := g.listeners[tunnelListener].GetFilterChains()
	if len(chains) != 1 {
		t.Fatalf("listener %s has %d filter chains", tunnelListener, len(chains))
	}
	return networkFilter(t, chains[0], &hcm.HttpConnectionManager{})
}

func tlvsOf(proxy *tcp.TcpProxy) (tlvs []string) {
	for _, tlv := range proxy.GetProxyProtocolTlvs() {
		tlvs = append(tlvs, fmt.Sprintf("%#x %s", tlv.GetType(), tlv.GetFormatString().GetTextFormatSource().GetInlineString()))
	}
	return tlvs
}

// changedListeners returns the names of the listeners that differ. Envoy drains their connections.
func (g generated) changedListeners(other generated) (names []string) {
	for name, each := range g.listeners {
		if !proto.Equal(each, other.listeners[name]) {
			names = append(names, name)
		}
	}
	return names
}

func TestIstiodPassesTheTunnelPeerInFilterState(t *testing.T) {
	for _, version := range []string{identity.LeastHBONEIstio, "1.31.0"} {
		t.Run(version, func(t *testing.T) {
			config := brokerSidecar{hbone: true, version: version}.configWith(t)
			terminate, manager := config.listeners[tunnelListener], config.tunnelManager(t)
			if port := terminate.GetAddress().GetSocketAddress().GetPortValue(); port != mesh.HBONEPort {
				t.Errorf("%s listens on port %d", tunnelListener, port)
			}
			if route := manager.GetRouteConfig().GetVirtualHosts()[0].GetRoutes()[0].GetRoute(); route.GetCluster() != internalListener {
				t.Errorf("tunneled connections go to %q", route.GetCluster())
			}
			var written []*statevalue.FilterStateValue
			for _, filter := range manager.GetHttpFilters() {
				if state := (&setstate.Config{}); filter.GetTypedConfig().UnmarshalTo(state) == nil {
					written = append(written, state.GetOnRequestHeaders()...)
				}
			}
			written = slices.DeleteFunc(written, func(value *statevalue.FilterStateValue) bool { return value.GetObjectKey() != peerPrincipalKey })
			if len(written) != 1 {
				t.Fatalf("%s is written %d times", peerPrincipalKey, len(written))
			}
			if from := written[0].GetFormatString().GetTextFormatSource().GetInlineString(); from != "%DOWNSTREAM_PEER_URI_SAN%" {
				t.Errorf("%s comes from %s, and not from the client's certificate", peerPrincipalKey, from)
			}
			if factory := written[0].GetFactoryKey(); !strings.HasSuffix(factory, ".hashable_string") {
				t.Errorf("%s is of type %s, so Envoy pools the connections of different clients", peerPrincipalKey, factory)
			}
			if written[0].GetSharedWithUpstream() == statevalue.FilterStateValue_NONE {
				t.Errorf("%s does not reach %s", peerPrincipalKey, internalListener)
			}
		})
	}
}

func TestTunneledConnectionsGetOneIDAndOneSecret(t *testing.T) {
	first, second := identityFilters(t, "istio-system")
	localFirst, localSecond := identityFilters(t, "events")
	for name, filters := range map[string][]string{
		"in the root namespace":                {first, second},
		"in the broker's namespace":            {localFirst, localSecond},
		"in both namespaces":                   {first, second, localFirst, localSecond},
		"the second in the broker's namespace": {first, localSecond},
		"the first in the broker's namespace":  {localFirst, second},
	} {
		t.Run(name, func(t *testing.T) {
			config := brokerSidecar{hbone: true}.configWith(t, filters...)
			proxy := config.tunneledProxy(t, 9092)
			if got, want := tlvsOf(proxy), []string{idFromTunnel, headerSecret}; !slices.Equal(got, want) {
				t.Errorf("got TLVs %q, want %q", got, want)
			}
			if proxy.GetCluster() != config.inbound.GetName() || !writesHeader(config.inbound) {
				t.Errorf("cluster %s writes no header", proxy.GetCluster())
			}
			if got := tlvsOf(config.tunneledProxy(t, 9095)); got != nil {
				t.Errorf("a port without mesh identity has TLVs %q", got)
			}
		})
	}
}

func writesHeader(c *cluster.Cluster) bool {
	return c.GetTransportSocket().GetName() == "envoy.transport_sockets.upstream_proxy_protocol"
}

// The plugin rejects a connection without an ID, and one without a header.
func TestOneFilterAloneIdentifiesNoTunneledClient(t *testing.T) {
	first, second := identityFilters(t, "istio-system")
	config := brokerSidecar{hbone: true}.configWith(t, first)
	if got, want := tlvsOf(config.tunneledProxy(t, 9092)), []string{idFromTLS, headerSecret}; !slices.Equal(got, want) {
		t.Errorf("with the first filter: got TLVs %q, want %q", got, want)
	}
	for _, chain := range config.listeners[internalListener].GetFilterChains() {
		if chain.GetTransportSocket() != nil {
			t.Errorf("%s has TLS, which could supply an ID", internalListener)
		}
	}
	if writesHeader(brokerSidecar{hbone: true}.configWith(t, second).inbound) {
		t.Error("with the second filter, the sidecar writes a header")
	}
}

func TestSecondFilterSkipsProxiesThatMixUpTunnels(t *testing.T) {
	first, second := identityFilters(t, "istio-system")
	for version, id := range map[string]string{"1.29.0": idFromTLS, "1.29.1": idFromTLS, identity.LeastHBONEIstio: idFromTunnel} {
		got := tlvsOf(brokerSidecar{hbone: true, version: version}.configWith(t, first, second).tunneledProxy(t, 9092))
		if want := []string{id, headerSecret}; !slices.Equal(got, want) {
			t.Errorf("%s: got TLVs %q, want %q", version, got, want)
		}
	}
}

func TestSecondFilterLeavesSidecarClientsAlone(t *testing.T) {
	first, second := identityFilters(t, "istio-system")
	for hbone, want := range map[bool][]string{true: {internalListener}, false: nil} {
		sidecar := brokerSidecar{hbone: hbone}
		before, after := sidecar.configWith(t, first), sidecar.configWith(t, first, second)
		if got := after.changedListeners(before); !slices.Equal(got, want) {
			t.Errorf("HBONE %t: the second filter changes the listeners %q, want %q", hbone, got, want)
		}
		if !proto.Equal(before.inbound, after.inbound) {
			t.Errorf("HBONE %t: the second filter changes the cluster", hbone)
		}
		if hbone && !proto.Equal(before.tunneledProxy(t, 9095), after.tunneledProxy(t, 9095)) {
			t.Error("the second filter changes another port")
		}
	}
}

func TestIdleTimeoutAppliesOnlyToTunnelsOfSidecarsThatWait(t *testing.T) {
	objects, err := charts.Render(charts.Release{Name: "sluice", Namespace: "sluice-system"}, map[string]any{"shutdownOrder": map[string]any{"closeIdleTunnels": true}})
	if err != nil {
		t.Fatal(err)
	}
	documents := strings.Split(string(objects), "---\n")
	filter := documents[slices.IndexFunc(documents, func(text string) bool { return strings.Contains(text, "\nkind: EnvoyFilter\n") })]
	for sidecar, want := range map[brokerSidecar][]string{{hbone: true, waits: true}: {tunnelListener}, {hbone: true}: nil, {waits: true}: nil} {
		config := sidecar.configWith(t, filter)
		if got := config.changedListeners(sidecar.configWith(t)); !slices.Equal(got, want) {
			t.Errorf("%+v: the filter changes the listeners %q, want %q", sidecar, got, want)
		}
		if want == nil {
			continue
		}
		manager := config.tunnelManager(t)
		if got := manager.GetCommonHttpProtocolOptions().GetIdleTimeout().AsDuration(); got != 5*time.Second {
			t.Errorf("the idle timeout of a tunnel is %s", got)
		}
		if timeout := manager.GetStreamIdleTimeout(); timeout == nil || timeout.AsDuration() != 0 {
			t.Errorf("silent connections time out after %v", timeout)
		}
	}
}
