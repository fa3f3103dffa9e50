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

// Enter traces a connection from outside the cluster to a gateway's host and port.
func (n *Network) Enter(ctx context.Context, host string, port int) *Connection {
	return &Connection{Connection: n.tracer.Ingress(n.ends()).Trace(ctx, links.Address{Host: host, Port: port})}
}

// Entering traces all ingress paths that lead to the servers.
func (n *Network) Entering(ctx context.Context) (all []*Connection) {
	for _, one := range n.tracer.Ingress(n.ends()).TraceAll(ctx) {
		if one.Server != nil && len(one.Server.Ports) > 0 {
			all = append(all, &Connection{Connection: one})
		}
	}
	return all
}

// byGateway lists the failures that a gateway's configuration causes.
var byGateway = []verdict.Code{verdict.LinkAdvertised, verdict.LinkGatewayTLS, verdict.LinkOneRoute}

// addBlockedIngress adds the external connections that are certain to fail.
func (n *Network) addBlockedIngress(ctx context.Context, all BlockedConnections) {
	type failed struct {
		code verdict.Code
		at   script.Place
	}
	seen := map[failed]*objects.Connection{}
	for _, one := range n.Entering(ctx) {
		hop := objects.Ending(one.Connection)
		if hop == nil || !slices.Contains(slices.Concat(byPolicy, byTLS, byTunnel, byGateway), hop.Code) {
			continue
		}
		if one.Next != nil || hop.Name == "gateway" {
			continue // a broker's path is traced by itself, and a gateway may be closed on purpose
		}
		key := failed{hop.Code, hop.Place()}
		if before := seen[key]; before != nil {
			before.Merged = &objects.Connection{Connection: one.Connection, Merged: before.Merged}
			continue
		}
		found := &objects.Connection{Connection: one.Connection}
		seen[key] = found
		if home, ok := n.ownerOf(one.Connection, hop); ok {
			found.Home = home
			all[home.Name] = append(all[home.Name], found)
		}
	}
}

// ownerOf returns the object under review on which to report a failed external connection: the
// VirtualService if the cause is there or the server is not under review, and otherwise the server.
func (n *Network) ownerOf(c *links.Connection, ends *links.Hop) (home facts.Home, ok bool) {
	for _, routes := range n.routes[:n.reviewedRoutes] {
		if routes.Root == c.Routes() {
			home, ok = facts.HomeOf(routes.Object, routes.Namespace), true
		}
	}
	if written := ok && ends.In.Root == c.Routes(); !written && n.isReviewed(c.Server.End) {
		return facts.Home{Object: surroundings.Object{Root: n.sources[c.Server].Root}, Name: c.Server.Object}, true
	}
	return home, ok
}
