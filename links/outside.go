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

// Outside is whoever dials from outside of the cluster.
var Outside = verdict.Object{Kind: "client", Name: "outside"}

// Follow goes a way to its end, as a client does that dials host. The pods of the gateway may be among
// pods.
func (w *IngressPath) Follow(ctx context.Context, around surroundings.Surroundings, host string, pods []*End, servers []*Server) *Connection {
	c := &Connection{From: w.proxy(pods), To: net.JoinHostPort(host, strconv.Itoa(w.Port)), way: w}
	c.add(Hop{Answer: mesh.Yes, Message: "Gateway " + nameOf(w.gateway) + " listens there", In: w.gateway, Node: w.server})
	if name, port, ok := c.route(ctx, around); ok {
		c.follow(ctx, around, name, port, servers)
	}
	c.conclude()
	c.From = &End{Object: Outside}
	return c
}

// Astray is a connection from outside for which no way is known.
func Astray(host string, port int) *Connection {
	c := &Connection{From: &End{Object: Outside}, To: net.JoinHostPort(host, strconv.Itoa(port)), way: &IngressPath{}}
	c.add(Hop{Answer: mesh.Unknown, Message: "no Gateway and VirtualService here lead from there to a Service by tcp or tls routes"})
	c.conclude()
	return c
}

// proxy is the gateway as a client of the Services behind it. Where its pods are not seen, nobody knows
// its namespace and its service account.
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

// Leads returns the Service to which the way leads, by its whole name, and the port of it. A name with a
// dot is a whole one to Istio, other than to the cluster's DNS.
func (w *IngressPath) Leads(ctx context.Context, around surroundings.Surroundings) (host string, port int) {
	host = w.to.Get("host").Text()
	if !strings.Contains(host, ".") {
		host += "." + w.routes.Namespace + ".svc.cluster.local"
	}
	if number, said := w.to.At("port", "number").Int(); said {
		return host, int(number)
	}
	found, _ := mesh.ResolveHost(ctx, around, host, w.routes.Namespace)
	if ports := found.Service.Root.At("spec", "ports").Items(); len(ports) == 1 {
		number, _ := ports[0].Get("port").Int()
		return host, int(number)
	}
	return host, w.Port
}

// route is the step of the VirtualService.
func (c *Connection) route(ctx context.Context, around surroundings.Surroundings) (host string, port int, ok bool) {
	host, port = c.way.Leads(ctx, around)
	called := "VirtualService " + nameOf(c.way.routes.Object)
	if strings.Contains(host, ".svc.") {
		return host, port, c.add(Hop{Answer: mesh.Yes, Message: called + " leads on", In: c.way.routes.Object, Node: c.way.to})
	}
	if found, known := mesh.ResolveHost(ctx, around, host, c.way.routes.Namespace); known == surroundings.Found {
		c.end(fmt.Sprintf("%s leads to %s, which Istio takes for a whole name", called, host), fmt.Sprintf("write %s.%s.svc.cluster.local", found.Name, found.Namespace),
			Hop{Code: verdict.LinkNoService, Message: host, In: c.way.routes.Object, Node: c.way.to.Get("host")})
	} else {
		c.add(Hop{Answer: mesh.Unknown, Message: called + " leads to " + host + ", which is no Service"})
	}
	return "", 0, false
}

// unwrapped looks whether the listener gets the TLS that it wants: what the client has sent passes the
// gateway, or ends there.
func (c *Connection) unwrapped(sent Wire, listening *ListeningPort) bool {
	mode, because, fix := c.way.tls(), "", ""
	switch {
	case mode == "" || sent == Originated || sent == Unseen:
	case mode == passthrough && listening.TLS == mesh.No:
		because, fix = "the gateway passes the client's TLS on, and the listener does none", "tls.mode SIMPLE or MUTUAL for the server of the Gateway"
	case mode != passthrough && listening.TLS == mesh.Yes:
		because, fix = "the gateway takes off the client's TLS, and the listener wants it", "tls.mode PASSTHROUGH for the server of the Gateway, and a tls route"
	}
	if because != "" {
		c.end(because, fix, Hop{Code: verdict.LinkGatewayTLS, Message: cmp.Or(listening.Name, strconv.Itoa(listening.Number)), In: c.way.gateway, Node: c.way.server})
	}
	return because == ""
}

// alone looks whether the gateway leads the name that is dialled where it belongs. A server that takes off
// TLS, or gets none, has one route for all names.
func (c *Connection) alone(ctx context.Context, around surroundings.Surroundings) bool {
	host, _, _ := net.SplitHostPort(c.To)
	passed := c.way.Instead(ctx, around, host)
	if passed == nil {
		return true
	}
	hosts := c.way.server.Get("hosts")
	because := fmt.Sprintf("Gateway %s leads all of %s on port %d to one Service, by the oldest VirtualService alone, and VirtualServices %s and %s want different ones",
		nameOf(c.way.gateway), strings.Join(textsOf(hosts), ", "), c.way.Port, nameOf(c.way.routes.Object), nameOf(passed.routes.Object))
	fix := "a server of its own in the Gateway for the name of each VirtualService, or tls.mode PASSTHROUGH and tls routes where the brokers do TLS"
	if c.way.tls() == "" {
		fix = "a port of its own in the Gateway for each VirtualService: without TLS it sees no names"
	}
	c.end(because, fix, Hop{Code: verdict.LinkOneRoute, Message: c.To, In: c.way.gateway, Node: cmp.Or(hosts, c.way.server)})
	return false
}

// told looks whether a client outside can reach what it is told.
func (c *Connection) told(ctx context.Context, around surroundings.Surroundings, listening *ListeningPort) {
	answer, useless := c.reaches(ctx, around, listening)
	if answer != mesh.No {
		c.add(Hop{Answer: answer, Message: cmp.Or(useless, listening.told())})
		return
	}
	hop := Hop{Code: verdict.LinkAdvertised, Message: cmp.Or(listening.told(), "names of the pods"), In: c.Server.config(), Node: c.Server.Pod, At: listening.AdvertisedAt}
	because := fmt.Sprintf("%s tells clients outside to connect to %s, which %s", c.Server.called(), hop.Message, useless)
	for i := range c.Server.Ports {
		other := &c.Server.Ports[i]
		if meant, _ := c.reaches(ctx, around, other); meant == mesh.Yes && other.Name != "" {
			hop.In, hop.Node, hop.At = c.way.routes.Object, c.way.to.Get("host"), script.Place{}
			c.end(because, fmt.Sprintf("lead to port %d of the pods, whose listener %s is for clients outside", other.Number, other.Name), hop)
			return
		}
	}
	c.end(because, "a listener for clients outside, which advertises a name and port of the gateway for each broker", hop)
}

// reaches reports whether a client outside can reach what a listener tells it, and why not.
func (c *Connection) reaches(ctx context.Context, around surroundings.Surroundings, listening *ListeningPort) (answer mesh.Answer, because string) {
	host, _, _ := net.SplitHostPort(listening.Advertised)
	labels := strings.Split(host, ".")
	_, known := mesh.ResolveHost(ctx, around, host, c.Server.Object.Namespace)
	switch {
	case listening.Name == "":
		return mesh.Yes, "nobody is told another one"
	case listening.Inside, slices.Contains(labels[1:], "svc"), host != "" && known == surroundings.Found:
		return mesh.No, "only the cluster knows"
	case host == "localhost" || strings.HasPrefix(host, "127."):
		return mesh.No, "is the client itself"
	case host == "" || len(labels) == 1 && strings.ContainsAny(host, "$`"):
		return mesh.Unknown, "what the brokers tell clients there is not seen"
	default:
		return mesh.Yes, ""
	}
}
