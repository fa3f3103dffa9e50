package pipeline

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// addObstacles reports what blocks the clients of servers in ambient mode, unless it has been reported
// for a visible client. Clients often live in other repositories than the brokers.
func (n *Network) addObstacles(ctx context.Context, all *blockedCollector) {
	for _, server := range n.servers {
		for _, found := range n.whole.Obstacles(ctx, server) {
			hop, home := &found.Hops[0], server.Object
			if !n.isReviewed(server.End) {
				home = nameIn(hop.In, server.Object.Namespace)
			}
			if !n.reviewed[home] && !n.isReviewed(server.End) || all.has(found) {
				continue
			}
			one := &objects.Connection{Home: facts.Home{Name: home}, Connection: found.Connection, Obstacle: found.Obstacle}
			if found.Obstacle == links.HeadlessAddress {
				// Complete input shows all clients, except those whose bootstrap address cannot be read.
				one.SidecarsSeen = slices.ContainsFunc(n.Members, func(m *Member) bool {
					return m.Sidecar() == mesh.Yes && m.isApplication() && (n.extent == Part || len(m.client.UnresolvedBootstraps()) > 0)
				})
				if !one.SidecarsSeen && n.extent != Part {
					continue
				}
			}
			all.add(one, hop)
		}
	}
}

// has reports whether a connection with the same cause has been added.
func (e *blockedCollector) has(found links.Obstructed) bool {
	cause := &found.Hops[0]
	for _, before := range e.first {
		hop := before.Hop()
		switch {
		case cause.Code == verdict.LinkHeadlessAmbient:
			if hop.Code == cause.Code && before.Kind == objects.OtherClient && before.Server.Object == found.Server.Object {
				return true
			}
		case hop.In.Root == cause.In.Root && (surroundings.KindOf(hop.In.Root) == surroundings.NetworkPolicy || hop.Node == cause.Node):
			return true
		}
	}
	return false
}
