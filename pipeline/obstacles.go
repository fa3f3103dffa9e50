package pipeline

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// addObstacles reports what blocks a class of clients in a mesh with ambient mode, unless it has been
// reported for a visible client. Clients often live in other repositories than the brokers.
func (n *Network) addObstacles(ctx context.Context, all *blockedCollector) {
	for _, server := range n.servers {
		for _, found := range n.whole.Obstacles(ctx, server) {
			n.addObstacle(all, found, n.hasUntracedClient(found.Clients, n.extent == Part || found.Obstacle == links.DeniedWaypoint))
		}
	}
	for _, request := range n.koperated {
		n.addKoperatorObstacles(ctx, all, request)
	}
}

// hasUntracedClient reports whether an application in that mode may be a client, although no failed
// connection shows it. Unless any may be, its bootstrap address has to be unreadable.
func (n *Network) hasUntracedClient(mode mesh.Mode, anyMayBe bool) bool {
	return mode == "" || slices.ContainsFunc(n.Members, func(m *Member) bool {
		return m.Proxy.Mode() == mode && m.isApplication() && (anyMayBe || len(m.client.UnresolvedBootstraps()) > 0)
	})
}

func (n *Network) addObstacle(all *blockedCollector, found links.Obstructed, clientsSeen bool) {
	hop, home := &found.Hops[0], found.Server.Object
	if !n.isReviewed(found.Server.End) {
		if home = nameIn(hop.In, home.Namespace); !n.reviewed[home] {
			return
		}
	}
	// With complete input, a mesh that has left sidecars behind needs no reminder of them.
	if !all.has(found) && (clientsSeen || n.extent == Part || found.Obstacle != links.HeadlessAddress) {
		all.add(&objects.Connection{Home: facts.Home{Name: home}, Connection: found.Connection, Obstacle: found.Obstacle, ClientsSeen: clientsSeen}, hop)
	}
}

// addKoperatorObstacles covers the brokers of a KafkaCluster, to which no connections are traced until
// their pods are visible.
func (n *Network) addKoperatorObstacles(ctx context.Context, all *blockedCollector, request Request) {
	resource := surroundings.Object{Root: request.Root, Document: request.Document}
	name := nameIn(resource, request.Namespace)
	for _, pods := range operators.Brokers(request.Root, request.Namespace) {
		server := &links.Server{End: links.NewEnd(ctx, pods.Pod, name.Namespace, n.state), Broker: true}
		server.Object, server.In = name, resource
		for _, listener := range pods.Listeners {
			port, _ := listener.Get("containerPort").Int()
			server.Ports = append(server.Ports, links.ListeningPort{
				Number: int(port), Name: listener.Get("name").Text(), TLS: mesh.Unknown, Quorum: listener.Get("usedForControllerCommunication").IsTrue(),
			})
		}
		state := surroundings.Whole(surroundings.With(n.state, pods.Services...), surroundings.Unknown)
		tracer := links.NewTracer(state, links.Topology{Servers: append(slices.Clip(n.servers), server), OnlyFailures: true})
		rolls := n.move != nil && links.NewEnd(ctx, pods.Pod, name.Namespace, n.move.before.state).Sidecar() == mesh.Yes
		for _, found := range tracer.Obstacles(ctx, server) {
			if rolls && found.Obstacle == links.HeadlessAddress {
				found.Because += "; during the rolling restart, that includes the brokers that have not restarted yet"
			}
			n.addObstacle(all, found, rolls && found.Obstacle == links.HeadlessAddress || n.hasUntracedClient(found.Clients, true))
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
		case before.Obstacle != "" && before.Obstacle != found.Obstacle:
		case hop.In.Root == cause.In.Root && (surroundings.KindOf(hop.In.Root) == surroundings.NetworkPolicy || hop.Node == cause.Node):
			return true
		}
	}
	return false
}
