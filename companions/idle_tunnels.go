package companions

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/network/proxyconfig"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// idleTunnels generates the EnvoyFilter that lets a classic sidecar exit although ztunnel pools a
// tunnel to it. The shutdown-order mutator has not run yet, so Kafka nodes are assumed to wait for
// their last connection unless they decline.
func (s *generator) idleTunnels(ctx context.Context) {
	config, _ := mesh.ReadProxyConfig(s.workload.Pod) // a rule reports a malformed annotation
	waits, set := config.ExitOnZeroActiveConnections()
	if !set {
		waits = slices.ContainsFunc(s.workload.Processes, func(p *workload.Process) bool {
			return p.Role == catalogue.Broker || p.Role == catalogue.Controller
		})
	}
	if !waits || proxyconfig.KeepsIdleTunnels(ctx, s.workload.Sidecar, s.namespace(), s.inputs) == mesh.No {
		return
	}
	s.write(surroundings.EnvoyFilter, verdict.CompanionIdleTunnels,
		s.newManifest("networking.istio.io/v1alpha3", "EnvoyFilter", s.workload.Object.Name+"-idle-tunnels", envoyFilterSpec{
			workloadSelector{surroundings.Labels(s.labels)},
			[]configPatch{{ApplyTo: "NETWORK_FILTER", Match: proxyconfig.IdleTunnelMatch(), Patch: proxyconfig.IdleTunnelPatch()}},
		}),
		"without it, a terminating sidecar waits for the unused HBONE tunnels of ambient clients until it is killed. "+
			"Applying it to running pods makes their ambient clients reconnect once")
}
