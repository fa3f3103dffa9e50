package pipeline

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

func routesOf(request Request) links.Routes {
	return links.Routes{
		Object:    surroundings.Object{Root: request.Root, Document: request.Document},
		Namespace: cmp.Or(workload.Identify(request.Root).Namespace, request.Namespace),
	}
}

func (n *Network) ends() []*links.End {
	all := make([]*links.End, len(n.Members))
	for i, member := range n.Members {
		all[i] = member.End
	}
	return all
}

// Enter follows a connection from outside of the cluster to HOST:PORT of a gateway.
func (n *Network) Enter(ctx context.Context, host string, port int) *Connection {
	if way := links.Choose(links.WaysBy(ctx, n.around, n.routes), host, port); way != nil {
		return &Connection{Connection: way.Follow(ctx, n.around, host, n.ends(), n.servers)}
	}
	return &Connection{Connection: links.Astray(host, port)}
}

// Entering follows all ways from outside of the cluster to the servers.
func (n *Network) Entering(ctx context.Context) (all []*Connection) {
	ends, ways := n.ends(), links.WaysBy(ctx, n.around, n.routes)
	for _, way := range ways {
		for i, host := range way.Hosts() {
			if i > 0 && links.Choose(ways, host, way.Port) != way {
				continue // another server has that name
			}
			if one := way.Follow(ctx, n.around, host, ends, n.servers); one.Server != nil && len(one.Server.Ports) > 0 {
				all = append(all, &Connection{Connection: one})
			}
		}
	}
	return all
}

// byGateway are the codes of connections that end by what a gateway does with those who come to it.
var byGateway = []verdict.Code{verdict.LinkAdvertised, verdict.LinkGatewayTLS, verdict.LinkOneRoute}

// endOutside adds the connections from outside that certainly end: to the servers where these are under
// review, and else to the VirtualServices.
func (n *Network) endOutside(ctx context.Context, all BlockedConnections) {
	type ending struct {
		code verdict.Code
		at   script.Place
	}
	var seen []ending
	for _, one := range n.Entering(ctx) {
		hop := objects.Ending(one.Connection)
		if hop == nil || !slices.Contains(byPolicy, hop.Code) && !slices.Contains(byTLS, hop.Code) && !slices.Contains(byGateway, hop.Code) {
			continue
		}
		place := hop.Place()
		if slices.Contains(seen, ending{hop.Code, place}) {
			continue
		}
		seen = append(seen, ending{hop.Code, place})
		if home, ok := n.homeOf(one.Connection, hop); ok {
			all[home.Name] = append(all[home.Name], &objects.Connection{Home: home, Connection: one.Connection})
		}
	}
}

// homeOf is the object under review to which the end of a connection from outside belongs: its
// VirtualService where that is written there, or else the servers.
func (n *Network) homeOf(c *links.Connection, ends *links.Hop) (home facts.Home, ok bool) {
	for _, routes := range n.routes[:n.led] {
		if routes.Root == c.Routes() {
			home, ok = facts.HomeOf(routes.Object, routes.Namespace), true
		}
	}
	if written := ok && ends.In.Root == c.Routes(); !written && n.judges(c.Server.End) {
		return facts.Home{Object: surroundings.Object{Root: n.sources[c.Server].Root}, Name: c.Server.Object}, true
	}
	return home, ok
}
