package companions

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

type envoyFilterSpec struct {
	WorkloadSelector workloadSelector `yaml:"workloadSelector"`
	ConfigPatches    []configPatch    `yaml:"configPatches"`
}

type workloadSelector struct {
	Labels map[string]string `yaml:"labels"`
}

type configPatch struct {
	ApplyTo string         `yaml:"applyTo"`
	Match   map[string]any `yaml:"match"`
	Patch   map[string]any `yaml:"patch"`
}

// tcpProxy is the Envoy filter that connects to the server.
const tcpProxy = "envoy.filters.network.tcp_proxy"

// backoffVersions matches the proxies that support a backoff between connection attempts: Istio
// 1.28 and later. An older proxy would reject the whole listener.
const backoffVersions = `^1\.(2[89]|[3-9][0-9])([^0-9]|$)`

// electionRetry generates an EnvoyFilter that makes the proxy retry until the ZooKeeper leader
// listens for followers. Without a mesh, followers get "connection refused" and retry within a
// second. The proxy instead accepts and then closes the connection, which followers treat as a
// failed election: they vote again while the leader waits for them until initLimit expires.
func (s *generator) electionRetry(ctx context.Context) {
	port := 0
	for i := range s.surface.Ports {
		if one := &s.surface.Ports[i]; one.Followers && one.Certain && one.Bypass == nil {
			port = one.Number
		}
	}
	if port == 0 {
		return
	}
	if s.ambient() {
		s.omit(verdict.CompanionAmbient, s.workload.Root, "EnvoyFilter for election retries skipped: the pods are in ambient mode, and EnvoyFilters do not apply to ztunnel")
		return
	}
	for _, namespace := range []string{s.namespace(), s.inputs.Mesh(ctx).RootNamespace} {
		all, _ := s.inputs.Objects(ctx, surroundings.EnvoyFilter, namespace)
		for _, one := range all {
			if retries := s.retries(one, port); retries != nil {
				s.omitFor(verdict.CompanionAlready, one, retries, "EnvoyFilter %s already makes the proxy retry connections to port %d", one.Root.At("metadata", "name").Text(), port)
				return
			}
		}
	}
	name := s.workload.Object.Name + "-election-retry"
	s.write(surroundings.EnvoyFilter, verdict.CompanionElectionRetry,
		s.newManifest("networking.istio.io/v1alpha3", "EnvoyFilter", name, envoyFilterSpec{workloadSelector{surroundings.Labels(s.labels)}, []configPatch{{
			ApplyTo: "NETWORK_FILTER",
			Match: map[string]any{
				"context":  "SIDECAR_INBOUND",
				"proxy":    map[string]any{"proxyVersion": backoffVersions},
				"listener": map[string]any{"filterChain": map[string]any{"destinationPort": port, "filter": map[string]any{"name": tcpProxy}}},
			},
			Patch: map[string]any{
				"operation": "MERGE",
				"value": map[string]any{
					"name": tcpProxy,
					"typed_config": map[string]any{
						"@type":                "type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy",
						"max_connect_attempts": 15,
						"backoff_options":      map[string]any{"base_interval": "0.2s", "max_interval": "1s"},
					},
				},
			},
		}}}),
		"if a follower connects before the leader listens on port %d, the proxy accepts and then closes the connection, "+
			"and the election takes half a minute instead of five seconds. Applies to Istio 1.28 and later, whose proxies "+
			"can back off between attempts", port)
}

// retries returns the max_connect_attempts field that an EnvoyFilter sets for these pods and the
// port, or nil.
func (s *generator) retries(filter surroundings.Object, port int) *document.Node {
	if !surroundings.HasLabels(s.workload.Pod.At("metadata", "labels"), filter.Root.At("spec", "workloadSelector", "labels")) {
		return nil
	}
	for _, patch := range filter.Root.At("spec", "configPatches").Items() {
		chain := patch.At("match", "listener", "filterChain")
		number, known := chain.Get("destinationPort").Int()
		attempts := patch.At("patch", "value", "typed_config", "max_connect_attempts")
		if attempts != nil && (!known || int(number) == port) {
			return attempts
		}
	}
	return nil
}
