package links

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Outside represents any client outside the cluster.
var Outside = verdict.Object{Kind: "client", Name: "outside"}

// Follow traces an external client's connection to host along the path. pods may include the
// gateway's pods.
func (w *IngressPath) Follow(ctx context.Context, state surroundings.Surroundings, host string, pods []*End, servers []*Server) *Connection {
	return NewTracer(state, Topology{Servers: servers}).Enter(ctx, w, host, pods)
}

// Enter is like IngressPath.Follow for the Tracer's servers.
func (t *Tracer) Enter(ctx context.Context, path *IngressPath, host string, pods []*End) *Connection {
	return t.explore(func(w *world) *Connection {
		c := newConnection(w, path.proxy(pods), Address{host, path.Port})
		c.path = path
		c.add(Hop{Answer: mesh.Yes, Message: "Gateway " + nameOf(path.gateway) + " listens on this address", In: path.gateway, Node: path.server})
		if name, port, ok := c.route(ctx, w.state); ok {
			c.follow(ctx, name, port)
		}
		c.conclude()
		c.From = &End{Object: Outside}
		return c
	})
}

// Astray returns an unknown result for an external connection that matches no ingress path.
func Astray(host string, port int) *Connection {
	c := &Connection{From: &End{Object: Outside}, To: net.JoinHostPort(host, strconv.Itoa(port)), path: &IngressPath{}}
	c.add(Hop{Answer: mesh.Unknown, Message: "no known Gateway and VirtualService route this address to a Service with tcp or tls routes"})
	c.conclude()
	return c
}

// proxy returns the gateway as a client of the Services behind it. If its pods are not visible, its
// namespace and service account are unknown.
func (w *IngressPath) proxy(pods []*End) *End {
	end := &End{Object: verdict.Object{Name: "the gateway"}, Proxy: mesh.Membership{Answer: mesh.Yes}, gateway: true}
	selector := w.gateway.Root.At("spec", "selector")
	if i := slices.IndexFunc(pods, func(pod *End) bool {
		return len(selector.Entries()) > 0 && surroundings.HasLabels(pod.labels(), selector)
	}); i >= 0 {
		end.In, end.Pod, end.Object.Namespace = pods[i].In, pods[i].Pod, pods[i].Object.Namespace
	}
	return end
}

// Leads returns the fully qualified host and the port of the path's destination. Unlike cluster
// DNS, Istio treats any name with a dot as fully qualified.
func (w *IngressPath) Leads(ctx context.Context, state surroundings.Surroundings) (host string, port int) {
	host = w.to.Get("host").Text()
	if !strings.Contains(host, ".") {
		host += "." + w.routes.Namespace + ".svc.cluster.local"
	}
	if number, set := w.to.At("port", "number").Int(); set {
		return host, int(number)
	}
	found, _ := mesh.ResolveHost(ctx, state, host, w.routes.Namespace)
	if ports := found.Service.Root.At("spec", "ports").Items(); len(ports) == 1 {
		number, _ := ports[0].Get("port").Int()
		return host, int(number)
	}
	return host, w.Port
}

// route adds the VirtualService hop and returns its destination.
func (c *Connection) route(ctx context.Context, state surroundings.Surroundings) (host string, port int, ok bool) {
	host, port = c.path.Leads(ctx, state)
	label := "VirtualService " + nameOf(c.path.routes.Object)
	if strings.Contains(host, ".svc.") {
		return host, port, c.add(Hop{Answer: mesh.Yes, Message: label + " has a matching route", In: c.path.routes.Object, Node: c.path.to})
	}
	if found, known := mesh.ResolveHost(ctx, state, host, c.path.routes.Namespace); known == surroundings.Found {
		c.fail(fmt.Sprintf("%s routes to %s, which Istio treats as a fully qualified name", label, host), fmt.Sprintf("use %s.%s.svc.cluster.local", found.Name, found.Namespace),
			Hop{Code: verdict.LinkNoService, Message: host, In: c.path.routes.Object, Node: c.path.to.Get("host")})
	} else {
		c.add(Hop{Answer: mesh.Unknown, Message: label + " routes to " + host + ", which is not a Service"})
	}
	return "", 0, false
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

// externalAddress checks that an external client can reach the advertised address.
func (c *Connection) externalAddress(ctx context.Context, state surroundings.Surroundings, listening *ListeningPort) {
	answer, problem := c.reachableFromOutside(ctx, state, listening)
	if answer != mesh.No {
		c.add(Hop{Answer: answer, Message: cmp.Or(problem, listening.displayAddress())})
		return
	}
	hop := Hop{Code: verdict.LinkAdvertised, Message: cmp.Or(listening.displayAddress(), "an in-cluster pod name"), In: c.Server.config(), Node: c.Server.Pod, At: listening.AdvertisedAt}
	because := fmt.Sprintf("%s advertises %s to external clients, but that address %s", c.Server.displayName(), hop.Message, problem)
	for i := range c.Server.Ports {
		other := &c.Server.Ports[i]
		if reachable, _ := c.reachableFromOutside(ctx, state, other); reachable == mesh.Yes && other.Name != "" {
			hop.In, hop.Node, hop.At = c.path.routes.Object, c.path.to.Get("host"), script.Place{}
			c.fail(because, fmt.Sprintf("route to pod port %d, whose listener %s is for external clients", other.Number, other.Name), hop)
			return
		}
	}
	c.fail(because, "add an external listener that advertises a gateway hostname and port for each broker", hop)
}

// reachableFromOutside reports whether an external client can reach a listener's advertised
// address, with a reason.
func (c *Connection) reachableFromOutside(ctx context.Context, state surroundings.Surroundings, listening *ListeningPort) (answer mesh.Answer, because string) {
	host, _, _ := net.SplitHostPort(listening.Advertised)
	labels := strings.Split(host, ".")
	_, known := mesh.ResolveHost(ctx, state, host, c.Server.Object.Namespace)
	switch {
	case listening.Name == "":
		return mesh.Yes, "no address is advertised on this port"
	case listening.Inside, slices.Contains(labels[1:], "svc"), host != "" && known == surroundings.Found:
		return mesh.No, "cannot be resolved outside the cluster"
	case host == "localhost" || strings.HasPrefix(host, "127."):
		return mesh.No, "is the client itself"
	case host == "" || len(labels) == 1 && strings.ContainsAny(host, "$`"):
		return mesh.Unknown, "the advertised address is unknown"
	default:
		return mesh.Yes, ""
	}
}
