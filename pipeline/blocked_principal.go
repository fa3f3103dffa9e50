package pipeline

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/mesh"
)

// PrincipalIfConnected returns the principal that a member has on a connection, or would have if the
// connection were not blocked on the way. It is empty if that is unknown, or if the broker rejects it.
func (n *Network) PrincipalIfConnected(ctx context.Context, from *Member, c *Connection) string {
	if c.Answer != mesh.No || c.Server == nil || from.client == nil || c.Waypoint != "" || len(c.Server.Ports) == 0 {
		return c.Principal
	}
	listeners, _, _ := n.pipeline.Doors(ctx, n.sources[c.Server]) // there are none after an error
	for i := range listeners {
		// A connection that fails before a Service picks a pod has no pod port.
		if listeners[i].Port == c.Port || c.Port == 0 && slices.ContainsFunc(listeners[i].Addresses, func(at pods.Address) bool { return strings.HasSuffix(c.To, ":"+strconv.Itoa(at.Port)) }) {
			return arrive(from.client, &listeners[i], n.users).Principal
		}
	}
	return ""
}
