package links

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// routing is what the VirtualServices for sidecars do with a connection. Its outcome is zero if
// there is nothing to report.
type routing struct {
	outcome
	// stops is true if the destination is unknown. via starts the port's message if it has changed.
	stops bool
	via   string
}

type serviceKey struct{ namespace, name string }

// routesFor returns the VirtualServices with tcp or tls routes that sidecars apply to a Service.
func (t *Tracer) routesFor(service mesh.Host) []Routes {
	if t.meshRoutes == nil {
		t.meshRoutes = append([]Routes{}, filter(t.Routes, func(routes Routes) bool {
			spec := routes.Root.Get("spec")
			return len(spec.Get("tcp").Items())+len(spec.Get("tls").Items()) > 0 && appliesToSidecars(spec)
		})...)
	}
	if len(t.meshRoutes) == 0 {
		return nil
	}
	return cached(t.routes, serviceKey{service.Namespace, service.Name}, func() []Routes {
		return filter(t.meshRoutes, func(routes Routes) bool {
			return slices.ContainsFunc(routes.Root.At("spec", "hosts").Items(), func(host *document.Node) bool { return service.NamedIn(routes.Namespace, host.Text()) })
		})
	})
}

// appliesToSidecars reads the gateways of a VirtualService or of one of its matches.
func appliesToSidecars(holder *document.Node) bool {
	gateways := textsOf(holder.Get("gateways"))
	return len(gateways) == 0 || slices.Contains(gateways, "mesh")
}

// reroute applies the tcp route of a VirtualService to a connection from a sidecar
// (buildSidecarOutboundTCPFilterChainOpts in pilot/pkg/networking/core).
func (c *Connection) reroute(ctx context.Context, to *destination) routing {
	to.servicePort = tcpPort(to.Service.Service, to.Port)
	if !c.From.hasProxy() || c.From.gateway || to.servicePort == nil {
		return routing{}
	}
	gap := routing{outcome: c.gap(ctx, surroundings.VirtualService, func(surroundings.Object) bool { return false }, c.From.Object.Namespace, to.Service.Namespace)}
	routes, route, several := c.matchingRoute(ctx, to)
	if route == nil {
		return gap
	}
	if c.world.isHidden(ctx, c.From, &to.Target) {
		return routing{outcome: notModeled("VirtualService "+nameOf(routes.Object)+" routes a Service that the client's sidecar does not import", routes.Object, route), stops: true}
	}
	captured := mesh.All(c.From.Proxy.Answer, c.captured(ctx, to).Answer)
	label := "VirtualService " + nameOf(routes.Object)
	stop := func(o outcome) routing { return routing{outcome: o, stops: true} }
	switch unmodeled := c.world.checkFields(routes.Object); {
	case captured == mesh.No:
		return gap
	case captured == mesh.Unknown:
		return stop(unknown(label+" applies only if the connection passes through a sidecar of "+c.From.displayName()+", which is unknown", routes.Object, route))
	case unmodeled.Answer != "":
		return stop(unmodeled)
	case several:
		return stop(unknown(label+" and another one route this port, and Istio uses the oldest; merge them", routes.Object, route))
	case route.At("match").Items() != nil && route.Get("match").Items()[0].Get("sniHosts") != nil:
		return stop(notModeled(label+" routes by the client's SNI", routes.Object, route))
	}
	targets := route.Get("route").Items()
	if len(targets) > 1 {
		targets = filter(targets, func(target *document.Node) bool { weight, _ := target.Get("weight").Int(); return weight > 0 })
	}
	option, decided := 0, len(targets) == 1
	if len(targets) > 1 {
		option, decided = c.world.choose(question{whether: "for each destination of " + label, options: len(targets)})
	}
	if !decided {
		return stop(unknown(label+" splits connections between destinations with different results; ask for each of them", routes.Object, route))
	}
	return c.redirect(ctx, to, routes, targets[option].Get("destination"))
}

// matchingRoute returns the first route that applies to the client. several is true if another
// VirtualService has one too.
func (c *Connection) matchingRoute(ctx context.Context, to *destination) (routes Routes, route *document.Node, several bool) {
	candidates := c.world.routesFor(to.Service)
	if len(candidates) == 0 || isHTTP(to.servicePort) {
		return Routes{}, nil, false
	}
	list := "tcp"
	if protocol, _ := mesh.ProtocolOf(to.servicePort); mesh.KindOfProtocol(protocol) == "tls" {
		list = "tls"
	}
	sidecar := c.world.sidecarOf(ctx, c.From)
	for _, candidate := range candidates {
		exported, _ := mesh.Exported(c.world.state.Mesh(ctx), candidate.Root, candidate.Namespace, c.From.Object.Namespace)
		if !exported || !imports(sidecar, c.From.Object.Namespace, candidate.Namespace, to.Port, to.Service.NamedBy) {
			continue
		}
		all := candidate.Root.At("spec", list).Items()
		at := slices.IndexFunc(all, func(route *document.Node) bool {
			matches := route.Get("match").Items()
			return len(route.Get("route").Items()) > 0 && (len(matches) == 0 || slices.ContainsFunc(matches, func(match *document.Node) bool { return c.matchesRoute(match, to.Port) }))
		})
		switch {
		case at < 0:
		case route == nil:
			routes, route = candidate, all[at]
		case !document.Equal(route, all[at]):
			several = true
		}
	}
	return routes, route, several
}

func (c *Connection) matchesRoute(match *document.Node, port int) bool {
	namespace := match.Get("sourceNamespace").Text()
	return (portNumber(match) == 0 || portNumber(match) == port) && appliesToSidecars(match) &&
		(namespace == "" || namespace == c.From.Object.Namespace) && surroundings.HasLabels(c.From.labels(), match.Get("sourceLabels"))
}

// redirect points the connection at a route's destination.
func (c *Connection) redirect(ctx context.Context, to *destination, routes Routes, target *document.Node) routing {
	label := "VirtualService " + nameOf(routes.Object)
	host, port := (&IngressPath{routes: routes, to: target, Port: to.Port}).Leads(ctx, c.world.state)
	failure := func(because, fix string) routing {
		return routing{outcome: outcome{Hop: Hop{Answer: mesh.No, Code: verdict.LinkNoRoute, Message: label, In: routes.Object, Node: target}, because: label + " " + because, fix: fix}}
	}
	found, known := topology.ServiceNamed(ctx, c.world.state, host, routes.Namespace)
	if routes.Namespace == "" && to.Service.NamedIn("", target.Get("host").Text()) {
		found, known = to.Service, surroundings.Found
	}
	same := found.Name == to.Service.Name && found.Namespace == to.Service.Namespace
	switch {
	case known != surroundings.Found && mesh.InCluster(host) && c.world.entryNamed(host).Root == nil && (known == surroundings.Absent || c.isMisnamed(ctx, host, to.Port)):
		return failure("routes to "+host+", which is not a Service", "correct the route's destination.host")
	case known != surroundings.Found, !same && found.Pod != "":
		return routing{outcome: unknown(label+" routes to "+host+", which is not a Service in these files; add it with --context-file", routes.Object, target), stops: true}
	case domainOf(host) == "":
		return failure("routes to "+host+", which Istio treats as a fully qualified name", fmt.Sprintf("use %s.%s.svc.cluster.local", found.Name, found.Namespace))
	case tcpPort(found.Service, port) == nil:
		return failure(fmt.Sprintf("routes to port %d, which Service %s does not have", port, found.Name), "correct the route's destination.port")
	case surroundings.Headless(found.Service) && (!same || port != to.Port), !same && c.world.isHidden(ctx, c.From, &Target{Service: found, Port: port}):
		return routing{outcome: notModeled(label+" routes to a headless or hidden Service", routes.Object, target), stops: true}
	}
	result := routing{}
	if !same || port != to.Port {
		*to = destination{Target: Target{Service: found, Port: port}, routed: true}
		var undecided string
		if to.pods, undecided = c.defined(c.world.index.behind(found)); undecided != "" {
			return routing{outcome: ambiguous(undecided), stops: true}
		}
		if endpoints := c.checkEndpoints(ctx, to, to.pods); endpoints.Answer != mesh.Yes {
			return routing{outcome: endpoints, stops: true}
		}
		result.via = fmt.Sprintf("%s routes to %s:", label, found.Name)
	}
	if subset := target.Get("subset"); subset.Text() != "" {
		result.outcome = c.narrowToSubset(ctx, to, routes, subset)
		result.stops = result.Answer != ""
	}
	return result
}

// narrowToSubset keeps the pods of a DestinationRule's subset. It returns the zero outcome if there
// are some.
func (c *Connection) narrowToSubset(ctx context.Context, to *destination, routes Routes, name *document.Node) outcome {
	label := "VirtualService " + nameOf(routes.Object)
	failure := outcome{Hop: Hop{Answer: mesh.No, Code: verdict.LinkNoRoute, Message: "subset " + name.Text(), In: routes.Object, Node: name}}
	scopes := append(c.world.scopesOf(ctx, c.From), to.Service.Namespace)
	for _, namespace := range scopes {
		for _, rule := range c.world.rulesFor(ctx, to.Service, namespace) {
			subsets := rule.Root.At("spec", "subsets").Items()
			at := slices.IndexFunc(subsets, func(subset *document.Node) bool { return subset.Get("name").Text() == name.Text() })
			if at < 0 {
				continue
			}
			if applied, _ := c.clientTLS(ctx, to); subsets[at].Get("trafficPolicy") != nil || applied.Rule.Root != rule.Root {
				return notModeled(fmt.Sprintf("subset %s of DestinationRule %s has its own trafficPolicy or competes with another rule", name.Text(), nameOf(rule)), rule, subsets[at])
			}
			kept := filter(to.pods, func(b *backend) bool { return surroundings.HasLabels(b.pod.labels(), subsets[at].Get("labels")) })
			switch {
			case to.direct:
			case len(kept) == 0:
				failure.because, failure.fix = fmt.Sprintf("%s routes to the subset %s, whose labels match no pod", label, name.Text()), "correct the subset's labels in DestinationRule "+nameOf(rule)
				return failure
			default:
				to.pods = kept
			}
			return outcome{}
		}
	}
	failure.because = fmt.Sprintf("%s routes to the subset %s, which no DestinationRule defines", label, name.Text())
	failure.fix = "remove the subset from the route, or define it in a DestinationRule for " + to.Service.Name
	if !c.world.state.isComplete(ctx, surroundings.DestinationRule, to.Service.Namespace) {
		return unknown(failure.because+" in these files; add it with --context-file", routes.Object, name)
	}
	failure.doubt(c.gap(ctx, surroundings.DestinationRule, nil, scopes...))
	return failure
}
