package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// route adds the hop for the route that the gateway applies, and reports whether it leads to a Service.
func (c *Connection) route(ctx context.Context, to Address) bool {
	path := c.path
	label := path.routes.label()
	stop := func(o outcome) bool {
		c.record(o)
		return false
	}
	open := c.world.open
	gap := c.gap(ctx, surroundings.KindOf(path.routes.Root), sameName(path.routes.Object), path.routes.Namespace)
	export, rival := c.world.checkExport(ctx, path, c.From), c.checkRivals(ctx, to)
	switch {
	case c.world.open != open: // the route has conflicting definitions
		return stop(gap)
	case path.detached.Answer != "":
		return stop(path.detached)
	case rival.Answer != "":
		return stop(rival)
	case len(path.targets) > 1:
		option, decided := c.world.choose(question{whether: fmt.Sprintf("for each destination of %s for %s", label, path.Host), options: len(path.targets)})
		if !decided {
			return stop(unknown(label+" splits connections between destinations with different results; route each hostname to one Service", path.routes.Object, path.to))
		}
		path.to = path.targets[min(option, len(path.targets)-1)]
	}
	if result := c.checkDestination(ctx); result.Answer != "" {
		return stop(result)
	}
	result := outcome{Hop: Hop{Answer: mesh.Yes, Message: label + " has a matching route", In: path.routes.Object, Node: path.to}}
	if subset := path.to.Get("subset"); subset.Text() != "" {
		result = unknown(fmt.Sprintf("%s routes to the subset %s, which is not evaluated at a gateway; route to a Service that selects those pods", label, subset.Text()), path.routes.Object, subset)
		if c.broker != nil { // the subset decides which broker is reached
			return stop(result)
		}
	}
	result.worsen(export)
	result.worsen(gap)
	result.worsen(c.world.checkFields(path.routes.Object))
	return c.record(result)
}

// checkDestination returns the zero outcome if the route's destination names a Service that it may use.
func (c *Connection) checkDestination(ctx context.Context) outcome {
	path := c.path
	if path.isGatewayAPI() {
		return c.checkBackendRef(ctx)
	}
	host, _ := path.Leads(ctx, c.world.state)
	if strings.Contains(host, ".svc.") {
		return outcome{}
	}
	found, known := topology.ServiceNamed(ctx, c.world.state, host, path.routes.Namespace)
	if known != surroundings.Found {
		return unknown(path.routes.label()+" routes to "+host+", which is not a Service", path.routes.Object, path.to)
	}
	return outcome{
		Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNoService, Message: host, In: path.routes.Object, Node: path.to.Get("host")},
		because: fmt.Sprintf("%s routes to %s, which Istio treats as a fully qualified name", path.routes.label(), host), fix: fmt.Sprintf("use %s.%s.svc.cluster.local", found.Name, found.Namespace),
	}
}

// checkExport returns the zero outcome if a gateway's pod sees the path's route
// (VirtualServicesForGateway in pilot/pkg/model).
func (t *Tracer) checkExport(ctx context.Context, path *IngressPath, pod *End) outcome {
	if path.isGatewayAPI() {
		return outcome{}
	}
	routes, namespace := path.routes, pod.Object.Namespace
	exported, node := mesh.Exported(t.state.Mesh(ctx), routes.Root, routes.Namespace, namespace)
	switch {
	case exported && (pod.Pod != nil || routes.Namespace != ""):
		return outcome{}
	case pod.Pod == nil:
		if everywhere, _ := mesh.Exported(t.state.Mesh(ctx), routes.Root, routes.Namespace, "*"); everywhere {
			return outcome{}
		}
		return unknown(routes.label()+" is not exported to all namespaces; add the gateway's pods with --context-file", routes.Object, node)
	case namespace == "" || routes.Namespace == "":
		return unknown(routes.label()+" is not exported to all namespaces, and a manifest names none; set --namespace", routes.Object, node)
	default:
		return outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNoRoute, Message: routes.label(), In: routes.Object, Node: node},
			because: fmt.Sprintf("%s is not exported to namespace %s, where the gateway's pods run", routes.label(), namespace), fix: fmt.Sprintf("add %s to exportTo of %s", namespace, routes.label()),
		}
	}
}

// checkRivals returns unknown if another route matches an address as well as the connection's, and
// leads elsewhere.
func (c *Connection) checkRivals(ctx context.Context, to Address) outcome {
	path := c.path
	for _, other := range path.ingress.reachable(ctx, c.world.Tracer, to.Port) {
		sameServer := other.server == path.server
		switch {
		case sameServer && (other.routes.Root == path.routes.Root || path.age() != "" && path.age() < other.age()):
		case sameServer && len(path.shadowed) > 0: // checkSingleRoute decides
		case path.names != nil && other.names != nil && longestMatch(other.names, to.Host) != longestMatch(path.names, to.Host):
		case !other.lists(to.Host) && !path.sharesProxy(other):
		case sameName(path.routes.Object)(other.routes.Object) && other.routes.Namespace == path.routes.Namespace && sameServer:
		case path.leadsElsewhere(ctx, c.world.state, other):
			return unknown(fmt.Sprintf("%s and %s route this address to different Services; remove one of the routes", path.routes.label(), other.routes.label()), other.routes.Object, other.to)
		}
	}
	return outcome{}
}

// sharesProxy reports whether the Gateways of two paths select the same pods.
func (w *IngressPath) sharesProxy(other *IngressPath) bool {
	if w.isGatewayAPI() || other.isGatewayAPI() {
		return w.gateway.Root == other.gateway.Root
	}
	return document.Equal(w.gateway.Root.At("spec", "selector"), other.gateway.Root.At("spec", "selector"))
}

// checkWebServers returns unknown if an HTTP or HTTPS server of the same proxy competes for an
// address. Of two servers that conflict, istiod keeps the older (mergeGateways in pilot/pkg/model).
func (c *Connection) checkWebServers(ctx context.Context, host string) outcome {
	path := c.path
	for _, other := range path.ingress.webServersBeside(ctx, c.world.Tracer, path) {
		names := serverNames(other.server)
		repeated := slices.ContainsFunc(serverNames(path.server), func(name string) bool { return slices.Contains(names, name) })
		if path.names == nil || other.server.Get("tls") == nil || repeated || longestMatch(names, host) >= longestMatch(path.names, host) {
			return unknown(fmt.Sprintf("Gateway %s also serves HTTP on port %d, and may take this address; use another port or distinct hostnames", nameOf(other.gateway), path.Port), other.gateway, other.server)
		}
	}
	return outcome{}
}

// webServersBeside returns the HTTP and HTTPS servers with a path's proxy and port, as paths without a route.
func (in *Ingress) webServersBeside(ctx context.Context, t *Tracer, path *IngressPath) []*IngressPath {
	return cached(in.webServers, ingressServer{t, path.server}, func() (found []*IngressPath) {
		for _, server := range path.gateway.Root.At("spec", "listeners").Items() {
			if strings.HasPrefix(server.Get("protocol").Text(), "HTTP") && portNumber(server) == path.Port {
				found = append(found, &IngressPath{gateway: path.gateway, server: server})
			}
		}
		for _, namespace := range t.state.NamespacesWith(surroundings.Gateway, "") {
			gateways, _ := t.state.Objects(ctx, surroundings.Gateway, namespace)
			for _, object := range gateways {
				for _, server := range object.Root.At("spec", "servers").Items() {
					other := &IngressPath{gateway: object, server: server}
					if number, _ := server.At("port", "number").Int(); int(number) == path.Port && other.speaksHTTP() && path.sharesProxy(other) {
						found = append(found, other)
					}
				}
			}
		}
		return found
	})
}

// serverNames returns the hostnames of a server, without their namespaces, or of a listener.
func serverNames(server *document.Node) (names []string) {
	for _, written := range textsOf(server.Get("hosts")) {
		names = append(names, written[strings.LastIndexByte(written, '/')+1:])
	}
	if names == nil {
		return []string{cmp.Or(server.Get("hostname").Text(), "*")}
	}
	return names
}
