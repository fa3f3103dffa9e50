package pipeline

import (
	"context"

	"github.com/sluice-dev/sluice/mesh"
)

// PrincipalIfConnected returns the principal that a member has on a connection, or would have if the
// connection were not blocked on the way. It is empty if that is unknown, or if the broker rejects it.
func (n *Network) PrincipalIfConnected(ctx context.Context, from *Member, c *Connection) string {
	if c.Answer != mesh.No || c.Server == nil || from.client == nil || len(c.Server.Ports) == 0 {
		return c.Principal
	}
	listeners, _, _ := n.pipeline.Doors(ctx, n.sources[c.Server]) // there are none after an error
	for i := range listeners {
		if listeners[i].Port == c.Port {
			return arrive(from.client, &listeners[i], n.users).Principal
		}
	}
	return ""
}
