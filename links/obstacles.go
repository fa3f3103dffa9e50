package links

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/internal/netpol"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Obstacle is a setting that blocks a whole class of clients once a server is in ambient mode. It can
// be found without knowing any client.
type Obstacle string

// The values of Obstacle.
const (
	// ClosedHBONEPort is a NetworkPolicy that isolates the server without allowing HBONE.
	ClosedHBONEPort Obstacle = "hbone-port"
	// HeadlessAddress is a broker address to which clients with a sidecar send no HBONE.
	HeadlessAddress Obstacle = "headless"
	// LiteralDomain is a principal in cluster.local that only sidecars map to the trust domain.
	LiteralDomain Obstacle = "literal-domain"
)

// Obstructed is a connection from any client of a class, with the obstacle as its only hop. From is
// the server itself.
type Obstructed struct {
	*Connection
	Obstacle Obstacle
}

// Obstacles returns the obstacles of a server. It returns nil unless the server is in ambient mode.
func (t *Tracer) Obstacles(ctx context.Context, server *Server) (all []Obstructed) {
	if server.Proxy.Mode() != mesh.AmbientMode || len(server.Ports) == 0 {
		return nil
	}
	add := func(obstacle Obstacle, found outcome) {
		if found.Answer == mesh.No {
			all = append(all, Obstructed{&Connection{
				From: server.End, To: server.displayName(), Server: server, Protocol: server.Ports[0].protocol(),
				Answer: mesh.No, Because: found.because, Fix: found.fix, Hops: []Hop{found.Hop},
			}, obstacle})
		}
	}
	add(ClosedHBONEPort, t.closedHBONEPort(ctx, server.End))
	add(HeadlessAddress, t.headlessAddress(ctx, server))
	for _, found := range t.literalDomains(ctx, server.End) {
		add(LiteralDomain, found)
	}
	return all
}

func (t *Tracer) closedHBONEPort(ctx context.Context, server *End) outcome {
	rules, port := t.firewallOf(ctx, server).ingress, netpol.Port{Number: mesh.HBONEPort, Protocol: "TCP", Pod: server.Pod}
	closed := rules.AllowAnyPeer(port)
	if closed.Answer != mesh.No || !rules.HasRules() { // without rules, the pods were closed before as well
		return outcome{}
	}
	fix := fmt.Sprintf("add a NetworkPolicy that selects %s, with an ingress rule for TCP port %d", server.displayName(), port.Number)
	return outcome{
		Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNetworkPolicy, In: closed.Policy, Node: closed.Node},
		because: fmt.Sprintf("%s is in ambient mode, but NetworkPolicy %s has no rule for port %d, on which all mesh clients connect", server.displayName(), nameOf(closed.Policy), port.Number),
		fix:     fix + opensAllPorts,
	}
}

// headlessAddress traces a stand-in with a sidecar and any identity through each bootstrap Service.
func (t *Tracer) headlessAddress(ctx context.Context, server *Server) outcome {
	standIn := &End{Object: verdict.Object{Name: "a client", Namespace: server.Object.Namespace}, Proxy: mesh.Membership{Answer: mesh.Yes}}
	for _, offer := range t.bootstrapServices(ctx) {
		if !server.Broker || offer.protocol != Kafka || !slices.ContainsFunc(t.index.behind(offer.Host), func(b *backend) bool { return b.Server == server }) {
			continue
		}
		c := t.Trace(ctx, standIn, Address{offer.Name + "." + offer.Namespace + ".svc", offer.port}, Usage{Protocol: Kafka})
		if c.Next == nil || c.Answer != mesh.No {
			continue
		}
		if hop := c.Hops[len(c.Hops)-1]; hop.Code == verdict.LinkHeadlessAmbient {
			return outcome{
				Hop:     hop,
				because: fmt.Sprintf("%s is in ambient mode and advertises %s under a headless Service, so a client with a sidecar gets metadata, and then cannot write or fetch", server.displayName(), c.Next.To),
				fix:     fmt.Sprintf("move all clients to ambient mode first, keep the sidecars of %s, or advertise a Service with a cluster IP for each of its pods", server.displayName()),
			}
		}
	}
	return outcome{}
}

// literalDomains includes dry-run policies, which are meant to be enforced later.
func (t *Tracer) literalDomains(ctx context.Context, server *End) (all []outcome) {
	domain := t.state.Mesh(ctx).TrustDomain
	for _, namespace := range t.scopesOf(ctx, server) {
		for _, object := range t.selecting(ctx, surroundings.AuthorizationPolicy, namespace, server.labels()) {
			p := cached(t.policies, object.Root, func() *policy { return newPolicy(object, namespace) })
			at := slices.IndexFunc(p.rules, func(r *rule) bool { return domain != "" && r.aliasedDomain([]string{domain}) != "" })
			if at >= 0 && !targetsGateway(object) && slices.Contains([]string{"", "ALLOW", "DENY"}, object.Root.At("spec", "action").Text()) {
				all = append(all, outcome{
					Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNotAllowed, In: object, Node: p.rules[at].node},
					because: fmt.Sprintf("AuthorizationPolicy %s selects %s, which is in ambient mode: %s", p.name, server.displayName(), literalDomainReason(localDomain, domain)),
					fix:     literalDomainFix(p, localDomain, domain),
				})
			}
		}
	}
	return all
}
