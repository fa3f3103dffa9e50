package links

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Outside represents any client outside the cluster.
var Outside = verdict.Object{Kind: "client", Name: "outside"}

// Follow traces an external client's connection to host along the path. pods may include the
// gateway's pods.
func (w *IngressPath) Follow(ctx context.Context, state surroundings.Surroundings, host string, pods []*End, servers []*Server) *Connection {
	in := NewTracer(state, Topology{Servers: servers, Routes: w.among}).Ingress(pods)
	// State may return a new tree for each lookup, so the path has to be found among the Ingress's own.
	path, own := w, in.pathsIn(ctx, in.tracer)
	if at := slices.IndexFunc(own, func(other *IngressPath) bool {
		return other.to == w.to && other.Host == w.Host && other.gatewayName == w.gatewayName && document.Equal(other.server, w.server)
	}); at >= 0 {
		path = own[at]
	}
	return in.trace(ctx, path, Address{host, in.portOf(ctx, path)})
}

// Ingress traces connections from outside the cluster. It is not safe for concurrent use.
type Ingress struct {
	tracer *Tracer
	pods   []*End

	// The rest are caches. Each definition of an object with conflicting ones has its own Tracer.
	paths      map[*Tracer][]*IngressPath
	onPort     map[ingressPort][]*IngressPath
	workloads  map[*document.Node][]*End
	entrances  map[ingressServer][]entrance
	webServers map[ingressServer][]*IngressPath
	entries    map[*Tracer][]*entryPoint
}

type ingressPort struct {
	tracer *Tracer
	number int
}

type ingressServer struct {
	tracer *Tracer
	server *document.Node
}

// Ingress returns the Ingress for the Tracer's routes. pods may include the gateways' pods.
func (t *Tracer) Ingress(pods []*End) *Ingress {
	return &Ingress{
		tracer: t, pods: pods, paths: map[*Tracer][]*IngressPath{}, onPort: map[ingressPort][]*IngressPath{},
		workloads: map[*document.Node][]*End{}, entrances: map[ingressServer][]entrance{}, webServers: map[ingressServer][]*IngressPath{},
		entries: map[*Tracer][]*entryPoint{},
	}
}

// Trace traces a connection to a gateway, a load balancer, a node port or a forwarded port. For a Kafka
// listener, it goes on to the advertised address of each broker.
func (in *Ingress) Trace(ctx context.Context, to Address) *Connection { return in.trace(ctx, nil, to) }

// TraceAll traces a connection for each hostname of each ingress path, and for each Kafka listener that a
// Service exposes.
func (in *Ingress) TraceAll(ctx context.Context) (all []*Connection) {
	for _, path := range in.pathsIn(ctx, in.tracer) {
		for i, host := range path.Hosts() {
			to := Address{host, in.portOf(ctx, path)}
			if (i > 0 || path.detached.Answer != "") && in.choose(ctx, in.tracer, to) != path {
				continue // another path handles this hostname
			}
			all = append(all, in.trace(ctx, path, to))
		}
	}
	return append(all, in.traceEntryPoints(ctx)...)
}

// trace follows path, or the one that the address selects if path is nil.
func (in *Ingress) trace(ctx context.Context, path *IngressPath, to Address) *Connection {
	return in.tracer.explore(func(w *world) *Connection {
		c, taken := newConnection(w, nil, to), path
		if taken == nil || w.Tracer != in.tracer {
			taken = in.choose(ctx, w.Tracer, to)
		}
		if path != nil || !in.enterDirectly(ctx, c, taken, to) {
			in.enter(ctx, c, taken, to)
		}
		return c
	})
}

// enter adds all hops of a connection along a path, which is nil if none matches.
func (in *Ingress) enter(ctx context.Context, c *Connection, path *IngressPath, to Address) {
	if path == nil {
		c.path = &IngressPath{}
		c.record(c.unrouted(ctx, in.describeUnexposed(ctx, c, to)))
	} else {
		c.path = new(*path)
		c.path.ingress = in
		if c.checkGateway(ctx, to) && c.route(ctx, to) {
			host, port := c.path.Leads(ctx, c.world.state)
			c.follow(ctx, host, port)
			c.checkBrokerPath(ctx)
		} else {
			c.noteIntendedServer(ctx)
		}
	}
	c.conclude()
	c.From = &End{Object: Outside}
}

// noteIntendedServer sets the server that a connection which ends at the gateway was meant for.
func (c *Connection) noteIntendedServer(ctx context.Context) {
	host, port := c.path.Leads(ctx, c.world.state)
	if found, known := topology.ServiceNamed(ctx, c.world.state, host, c.path.routes.Namespace); known == surroundings.Found {
		if pods := c.world.index.behind(found); len(pods) > 0 {
			c.Server = pods[0].Server
			c.noteProtocol(workload.TargetPort(c.Server.Pod, tcpPort(found.Service, port)))
		}
	}
}

// pathsIn returns the ingress paths of both APIs, with the detached ones last.
func (in *Ingress) pathsIn(ctx context.Context, t *Tracer) []*IngressPath {
	return cached(in.paths, t, func() []*IngressPath {
		var attached, detached []*IngressPath
		for _, path := range slices.Concat(boundPaths(ctx, t.state, in.routesIn(ctx, t)), t.gatewayAPIPaths(ctx)) {
			if pods := in.workloadsOf(path); len(pods) > 0 && !slices.ContainsFunc(pods, func(pod *End) bool { return t.checkExport(ctx, path, pod).Answer != mesh.No }) {
				path.detached = t.checkExport(ctx, path, pods[0])
			}
			if path.detached.Answer == "" {
				attached = append(attached, path)
			} else {
				detached = append(detached, path)
			}
		}
		// Paths that compete for a server are kept if none is certain to win, so that they are not lost.
		kept := withoutShadowed(ctx, t.state, slices.Clone(attached))
		contested := filter(attached, func(path *IngressPath) bool {
			return path.orderUnknown && !slices.ContainsFunc(kept, func(other *IngressPath) bool { return other.server == path.server })
		})
		for _, path := range contested {
			path.shadowed, path.orderUnknown = nil, false
		}
		return slices.Concat(kept, contested, detached)
	})
}

// routesIn returns the VirtualServices, each in the definition that a Tracer's state has.
func (in *Ingress) routesIn(ctx context.Context, t *Tracer) []Routes {
	if t == in.tracer {
		return t.Routes
	}
	var all []Routes
	for _, routes := range t.Routes {
		if defined, known := t.state.Object(ctx, surroundings.VirtualService, routes.Namespace, routes.Root.At("metadata", "name").Text()); known == surroundings.Found {
			routes.Object = defined
		}
		if !slices.Contains(all, routes) {
			all = append(all, routes)
		}
	}
	return all
}

// reachable returns the attached paths that receive connections to a port.
func (in *Ingress) reachable(ctx context.Context, t *Tracer, port int) []*IngressPath {
	return cached(in.onPort, ingressPort{t, port}, func() []*IngressPath {
		return filter(in.pathsIn(ctx, t), func(path *IngressPath) bool {
			return path.detached.Answer == "" && len(in.entrancesOn(ctx, t, path, port)) > 0
		})
	})
}

// choose returns the path that a connection takes, or else one that was meant for it, or nil.
func (in *Ingress) choose(ctx context.Context, t *Tracer, to Address) *IngressPath {
	paths := in.reachable(ctx, t, to.Port)
	chosen := chooseByName(paths, to.Host)
	if chosen != nil && !chosen.lists(to.Host) { // it may belong to another gateway with the same port
		return cmp.Or(chooseByName(filter(paths, func(path *IngressPath) bool { return path.lists(to.Host) }), to.Host), chosen)
	}
	if chosen != nil {
		return chosen
	}
	return chooseByName(filter(in.pathsIn(ctx, t), func(path *IngressPath) bool {
		return path.Port == to.Port || len(in.entrancesOn(ctx, t, path, to.Port)) > 0
	}), to.Host)
}

// lists reports whether the path, or one that it shadows, is written for a hostname.
func (w *IngressPath) lists(host string) bool {
	return w.matchLength(host) > 0 || slices.ContainsFunc(w.shadowed, func(other *IngressPath) bool { return other.matchLength(host) > 0 })
}

const noIngressPath = "no known Gateway and VirtualService route this address to a Service with tcp or tls routes"

// Astray returns an unknown result for an external connection that matches no ingress path.
func Astray(host string, port int) *Connection {
	c := &Connection{From: &End{Object: Outside}, To: net.JoinHostPort(host, strconv.Itoa(port)), path: &IngressPath{}}
	c.add(Hop{Answer: mesh.Unknown, Message: noIngressPath})
	c.conclude()
	return c
}

// unrouted explains an address that matches no ingress path. hint may be empty.
func (c *Connection) unrouted(ctx context.Context, hint string) outcome {
	for _, kind := range []surroundings.Kind{surroundings.Gateway, surroundings.VirtualService, surroundings.KubernetesGateway, surroundings.TLSRoute, surroundings.TCPRoute} {
		if gap := c.gap(ctx, kind, nil, c.world.state.NamespacesWith(kind, "")...); gap.Answer != "" {
			return gap
		}
	}
	message := noIngressPath
	if routes := c.world.gatewayAPIRoutes(ctx); len(routes) > 0 {
		message += ", and no known listener attaches " + listSome(routes, Routes.label) + " for it"
	}
	if message += ", and no known node port or load balancer has it"; hint != "" {
		message += "; " + hint
	}
	return unknown(message+"; add what exposes the address with --context-file", surroundings.Object{}, nil)
}

// label returns the kind and name of a route for messages.
func (r Routes) label() string { return r.Root.Get("kind").Text() + " " + nameOf(r.Object) }

// Leads returns the fully qualified host and the port of the path's destination. Unlike cluster
// DNS, Istio treats any name with a dot as fully qualified.
func (w *IngressPath) Leads(ctx context.Context, state surroundings.Surroundings) (host string, port int) {
	if w.isGatewayAPI() {
		return w.to.Get("name").Text() + "." + w.backendNamespace() + ".svc.cluster.local", portNumber(w.to)
	}
	host = w.to.Get("host").Text()
	if !strings.Contains(host, ".") {
		host += "." + w.routes.Namespace + ".svc.cluster.local"
	}
	if number, set := w.to.At("port", "number").Int(); set {
		return host, int(number)
	}
	found, _ := topology.ServiceNamed(ctx, state, host, w.routes.Namespace)
	if ports := found.Service.Root.At("spec", "ports").Items(); len(ports) == 1 {
		number, _ := ports[0].Get("port").Int()
		return host, int(number)
	}
	return host, w.Port
}

// checkGatewayTLS checks that the gateway's TLS mode, passthrough or termination, suits the
// listener.
func (c *Connection) checkGatewayTLS(sent Wire, listening *ListeningPort) bool {
	mode, because, fix := c.path.tls(), "", ""
	switch {
	case mode == "" || sent == Originated || sent == Unseen:
	case mode == passthrough && listening.TLS == mesh.No:
		because, fix = "the gateway passes TLS through, but the listener does not use TLS", "set tls.mode SIMPLE or MUTUAL on the Gateway server"
	case mode != passthrough && listening.TLS == mesh.Yes:
		because, fix = "the gateway terminates TLS, but the listener requires it", "set tls.mode PASSTHROUGH on the Gateway server, and use a tls route"
	}
	if because != "" && c.path.isGatewayAPI() {
		fix = "set tls.mode Passthrough on the Gateway's listener, and use a TLSRoute"
		if mode == passthrough {
			fix = "set tls.mode Terminate on the Gateway's listener, and use a TCPRoute"
		}
	}
	if because != "" {
		c.fail(because, fix, Hop{Code: verdict.LinkGatewayTLS, Message: cmp.Or(listening.Name, strconv.Itoa(listening.Number)), In: c.path.gateway, Node: c.path.server})
	}
	return because == ""
}

// checkSingleRoute checks that the gateway routes the hostname to its intended destination. A
// server without TLS passthrough has only one route for all hostnames.
func (c *Connection) checkSingleRoute(ctx context.Context, state surroundings.Surroundings) bool {
	host, _, _ := net.SplitHostPort(c.To)
	intended := c.path.Instead(ctx, state, host)
	if intended == nil {
		return true
	}
	hosts := c.path.server.Get("hosts")
	because := fmt.Sprintf("Gateway %s routes all of %s on port %d to one Service, using only the oldest VirtualService, but VirtualServices %s and %s have different destinations",
		nameOf(c.path.gateway), strings.Join(textsOf(hosts), ", "), c.path.Port, nameOf(c.path.routes.Object), nameOf(intended.routes.Object))
	fix := "add a Gateway server for each VirtualService's hostname, or use tls.mode PASSTHROUGH and tls routes if the brokers use TLS"
	if c.path.tls() == "" {
		fix = "add a Gateway port for each VirtualService; without TLS, the gateway cannot route by hostname"
	}
	c.fail(because, fix, Hop{Code: verdict.LinkOneRoute, Message: c.To, In: c.path.gateway, Node: cmp.Or(hosts, c.path.server)})
	return false
}
