package links

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/multicluster"
	"github.com/sluice-dev/sluice/internal/netpol"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

func (t *Tracer) multicluster(ctx context.Context) *multicluster.Mesh {
	if t.clusters == nil {
		t.clusters = multicluster.Read(ctx, t.state)
	}
	return t.clusters
}

// sites returns where the client and a pod run. A client outside the mesh is on no network unless
// it names one, and counts as being next to the pod.
func (c *Connection) sites(ctx context.Context, pod *End) (client, server multicluster.Site) {
	m := c.world.multicluster(ctx)
	client, server = m.Client(c.From.Pod, c.From.IP), m.Server(pod.Pod, pod.IP)
	if !client.Own && c.From.Proxy.Mode() == mesh.NoMesh {
		return server, server
	}
	if c.world.Live {
		client.Cluster = server.Cluster
	}
	return client, server
}

// checkSites returns unknown if the way between the networks of the client and a pod is not modeled,
// or if it is open whether they differ.
func (c *Connection) checkSites(ctx context.Context, pod *End) outcome {
	client, server := c.sites(ctx, pod)
	apart := fmt.Sprintf("%s is on %s and %s on %s", c.From.displayName(), client, pod.displayName(), server)
	switch {
	case client.Apart(server) && (c.From.Proxy.Mode() == mesh.AmbientMode || pod.Proxy.Mode() == mesh.AmbientMode):
		return notModeled(apart+" with ambient mode", pod.In, pod.Pod)
	case client.OtherNetwork(server) && c.From.gateway:
		return notModeled(apart, pod.In, pod.Pod)
	case c.world.OnlyFailures || c.From.In.Root == pod.In.Root || c.From.Proxy.Mode() == mesh.NoMesh:
		return outcome{}
	}
	if why := c.world.multicluster(ctx).Undecided(ctx, client, server); why != "" {
		return unknown(fmt.Sprintf("%s; label the pods of %s and %s with %s", why, c.From.displayName(), pod.displayName(), multicluster.NetworkLabel), pod.In, pod.Pod)
	}
	return outcome{}
}

// crossNetworks evaluates the way to a pod on another network through each of its east-west
// gateways. It returns the zero outcome for a pod on the client's network.
func (c *Connection) crossNetworks(ctx context.Context, to *destination, i int) (found outcome) {
	b := to.pods[i]
	client, server := c.sites(ctx, b.pod)
	switch doubt := c.checkSites(ctx, b.pod); {
	case doubt.Answer != "", !client.OtherNetwork(server):
		return doubt
	case to.direct:
		return c.noPodAddresses(to, b, client, server)
	case to.byIP && !c.world.Live:
		return unknown("a cluster IP is only valid in its own cluster; use the Service's name", to.Service.Service, to.Service.Service.Root)
	case multicluster.ProxyVariable(c.From.Pod, "ISTIO_META_REQUESTED_NETWORK_VIEW") != "":
		return notModeled(c.From.displayName()+" sets ISTIO_META_REQUESTED_NETWORK_VIEW", c.From.In, c.From.Pod)
	}
	gateways := c.world.multicluster(ctx).Gateways(ctx, server.Network)
	if len(gateways) == 0 {
		return unknown(fmt.Sprintf("%s is on %s, for which no east-west gateway is visible; add its Service with --context-file, or use --probe", b.displayName(), server), b.In, b.Pod)
	}
	for j := range gateways {
		found.worsen(c.throughGateway(ctx, to, i, &gateways[j]))
	}
	found.worsen(c.checkControlPlane(ctx, to.ends[i]))
	found.doubt(c.firewallDoubt(ctx, b.pod))
	return found
}

// throughGateway checks one gateway's address and pods.
func (c *Connection) throughGateway(ctx context.Context, to *destination, i int, g *multicluster.Gateway) (found outcome) {
	switch {
	case g.ServicePort() == nil:
		return unknown(fmt.Sprintf("no visible Service has port %d of %s; add it with --context-file", g.Port, g), g.Service, g.Service.Root)
	case g.Address == "":
		return unknown(fmt.Sprintf("%s has no external address; once it has one, add its Service from kubectl get -o yaml or sluice context export", g), g.Service, g.Service.Root)
	}
	address, _ := netip.ParseAddr(g.Address)
	found = outcome{Hop: Hop{Answer: mesh.Yes, Message: fmt.Sprintf("through %s at %s", g, net.JoinHostPort(g.Address, strconv.Itoa(g.Port))), In: g.Service, Node: g.Service.Root}}
	found.worsen(c.allow(ctx, c.From, netpol.Egress, &netpol.Peer{External: true, IP: address}, netpol.Port{Number: g.Port, Protocol: "TCP"}, g.String()))
	pods := filter(c.world.index.behind(g.Host), func(b *backend) bool { return !b.replica.Unready })
	switch {
	case len(pods) == 0 && (c.world.Live || slices.ContainsFunc(c.world.index.stopped, func(b *backend) bool { return b.selectedBy(g.Service) })):
		found.worsen(unknown(g.String()+" has no ready pod that is visible; check its Deployment", g.Service, g.Service.Root))
	case len(pods) == 0:
		c.assume(g.String() + " has running pods")
		found.worsen(c.throughGatewayPod(ctx, to, i, g, asGateway(g.Service, nil, g.Namespace), g.Service.Root.At("spec", "selector")))
	}
	for _, b := range pods {
		found.worsen(c.throughGatewayPod(ctx, to, i, g, asGateway(b.In, b.Pod, g.Namespace), b.labels()))
	}
	return found
}

// throughGatewayPod checks that a gateway pod forwards a Service's traffic. AuthorizationPolicies do
// not apply to it (builtAutoPassthroughFilterChains in pilot/pkg/networking/core).
func (c *Connection) throughGatewayPod(ctx context.Context, to *destination, i int, g *multicluster.Gateway, pod *End, labels *document.Node) (found outcome) {
	m, b, host := c.world.multicluster(ctx), to.pods[i], c.hostname(to)
	target := workload.TargetPort(pod.Pod, g.ServicePort())
	resource, covered := m.Passthrough(ctx, g, labels, target, host)
	switch {
	case covered:
	case resource.Root != nil || c.world.Live:
		found = outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkOtherNetwork, Message: g.String(), In: resource, Node: resource.Root},
			because: fmt.Sprintf("%s has no AUTO_PASSTHROUGH server for %s", g, host), fix: fmt.Sprintf("give it a Gateway with such a server on port %d, for the hosts *.%s", g.Port, host[len(to.Service.Name)+1:]),
		}
		found.doubt(c.gap(ctx, surroundings.Gateway, nil, g.Namespace))
		found.doubt(c.gap(ctx, surroundings.KubernetesGateway, nil, g.Namespace))
		return found
	default:
		return unknown(g.String()+" has no visible Gateway with AUTO_PASSTHROUGH; add it with --context-file", g.Service, g.Service.Root)
	}
	if own := m.Client(pod.Pod, pod.IP); pod.Pod != nil && own.Own && own.OtherNetwork(m.Server(b.pod.Pod, b.pod.IP)) {
		return unknown(fmt.Sprintf("the pods of %s are on %s, so they do not forward to %s directly; use --probe", g, own, b.displayName()), pod.In, pod.Pod)
	}
	service := to.Target
	service.Number = to.numbers[i]
	if sent := c.world.sends(ctx, pod, &service, to.ends[i], Capture{Answer: mesh.Yes}); sent.Wire != Mutual && to.sent[i].Wire == Mutual {
		found = unknown(fmt.Sprintf("%s only forwards to Services that it would use Istio mTLS for, but %s; use --probe", g, sent.Because), sent.In, sent.Node)
	}
	port := netpol.Port{Number: to.numbers[i], Protocol: "TCP", Pod: b.Pod}
	found.worsen(c.allow(ctx, pod, netpol.Ingress, &netpol.Peer{External: true}, netpol.Port{Number: target, Protocol: "TCP", Pod: pod.Pod}, "other networks"))
	found.worsen(c.allow(ctx, pod, netpol.Egress, &c.world.firewallOf(ctx, b.pod).peer, port, b.displayName()))
	found.worsen(c.allow(ctx, b.pod, netpol.Ingress, &c.world.firewallOf(ctx, pod).peer, port, g.String()))
	found.worsen(c.checkExtensions(ctx, pod, gateway, target))
	found.worsen(c.firewallDoubt(ctx, pod))
	return found
}

// checkGatewayMTLS checks that a client sends what an east-west gateway routes by: Istio mTLS with
// Istio's own SNI (EndpointsByNetworkFilter in pilot/pkg/xds/endpoints).
func (c *Connection) checkGatewayMTLS(ctx context.Context, to *destination, i int) outcome {
	sent := to.sent[i]
	client, server := c.sites(ctx, to.ends[i])
	switch {
	case !client.OtherNetwork(server), sent.Wire == Unseen, sent.Wire == HBONE, to.ends[i].Proxy.Mode() == mesh.AmbientMode, c.From.Proxy.Mode() == mesh.AmbientMode:
		return outcome{}
	case len(c.world.multicluster(ctx).Gateways(ctx, server.Network)) == 0:
		return outcome{}
	case sent.Wire == Mutual && sent.Node != nil && sent.Node.Parent().Get("sni") != nil:
		return notModeled("DestinationRule "+nameOf(sent.In)+" replaces the SNI that the east-west gateway routes by", sent.In, sent.Node)
	case sent.Wire == Mutual:
		return outcome{}
	}
	return outcome{
		Hop:     Hop{Answer: mesh.No, Code: verdict.LinkOtherNetwork, Message: sent.Because, In: sent.In, Node: sent.Node},
		because: fmt.Sprintf("only Istio mTLS crosses to %s, but %s", server, sent.Because), fix: cmp.Or(sent.fix, "give both ends a sidecar, and use Istio mTLS for Service "+to.Service.Name),
	}
}
