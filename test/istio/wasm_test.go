package istio

import (
	"os"
	"slices"
	"strings"
	"testing"

	tcp "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
)

// filteredMesh adds Istio's own network filters.
const filteredMesh = `
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: no-bob, namespace: events}
spec:
  action: DENY
  rules: [{from: [{source: {principals: [cluster.local/ns/shop/sa/bob]}}]}]
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: strict, namespace: events}
spec: {mtls: {mode: STRICT}}
---
apiVersion: telemetry.istio.io/v1
kind: Telemetry
metadata: {name: metrics, namespace: events}
spec: {metrics: [{providers: [{name: prometheus}]}]}
`

// This is the order in docs/wasm.md. A filter never sees the header, because the cluster writes it.
func TestWasmFilterRunsBeforeTheHeaderIsWritten(t *testing.T) {
	example, err := os.ReadFile("../../examples/wasm/plugin.yaml")
	if err != nil {
		t.Fatal(err)
	}
	first, second := identityFilters(t, "istio-system")
	const plugin = "protect-topics"
	before := []string{"metadata_exchange", plugin, "rbac", "istio.stats", "tcp_proxy"}
	after := []string{"metadata_exchange", "rbac", plugin, "istio.stats", "tcp_proxy"}
	for phase, want := range map[string][]string{"AUTHN": before, "AUTHZ": before, "STATS": after, "UNSPECIFIED_PHASE": after} {
		t.Run(phase, func(t *testing.T) {
			manifest := strings.NewReplacer("namespace: kafka", "namespace: events", "STATS", phase).Replace(string(example))
			config := brokerSidecar{hbone: true}.configWith(t, first, second, filteredMesh, manifest)
			for listener, id := range map[string]string{"virtualInbound": idFromTLS, internalListener: idFromTunnel} {
				chain := config.chain(t, listener, 9092)
				var names []string
				for _, filter := range chain.GetFilters() {
					names = append(names, filter.GetName())
				}
				if !slices.EqualFunc(names, want, strings.Contains) {
					t.Errorf("%s has the filters %q, want %q", listener, names, want)
				}
				if got := tlvsOf(networkFilter(t, chain, &tcp.TcpProxy{})); !slices.Equal(got, []string{id, headerSecret}) {
					t.Errorf("%s has the TLVs %q", listener, got)
				}
			}
			if !writesHeader(config.inbound) {
				t.Error("the cluster writes no header")
			}
		})
	}
}
