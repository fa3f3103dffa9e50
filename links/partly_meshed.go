package links

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/mesh"
)

// partlyMeshedFix returns the fix for a server of which only some pods have a sidecar, or "". No TLS
// mode in a DestinationRule suits both kinds of pod, so the fix is Istio's order of migration.
func (c *Connection) partlyMeshedFix(to *Target, server *backend) string {
	peers := c.world.index.brokersWith([]*backend{server})
	if to.Service.Service.Root != nil {
		peers = append(peers, c.world.index.behind(to.Service)...)
	}
	peers, _ = c.defined(peers)
	without := slices.IndexFunc(peers, func(b *backend) bool { return b.Proxy.Answer == mesh.No })
	if without < 0 || !slices.ContainsFunc(peers, func(b *backend) bool { return b.Proxy.Answer == mesh.Yes }) {
		return ""
	}
	return fmt.Sprintf("until %s and all other pods of %s have a sidecar, set port %d to PERMISSIVE in their PeerAuthentication, and let no DestinationRule require mTLS",
		peers[without].podName(), server.displayName(), to.Number)
}
