package links

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Routes is a VirtualService, and the namespace in which it is.
type Routes struct {
	surroundings.Object
	Namespace string
}

// Routes is the VirtualService by which a client outside comes; nil for those inside.
func (c *Connection) Routes() *document.Node {
	if c.way == nil {
		return nil
	}
	return c.way.routes.Root
}

// IngressPath is one by which somebody outside of the cluster comes to a Service: a server of a Gateway, and
// the route of a VirtualService that leads on from there.
type IngressPath struct {
	// Host is a name that clients dial, which may be a wildcard, and Port that of the gateway.
	Host string
	Port int

	gateway surroundings.Object
	// called is NAMESPACE/NAME of the Gateway.
	called string
	server *document.Node
	routes Routes
	// to is the destination of the route.
	to *document.Node
	// names are those by which clients of TLS ask for the server; nil for one that takes all that
	// comes to the port.
	names []string
	// passed are those of other VirtualServices for the same server, which get nothing. unclear says that
	// it may be this one that gets nothing.
	passed  []*IngressPath
	unclear bool
}

// Gateway is the one through which it leads.
func (w *IngressPath) Gateway() surroundings.Object { return w.gateway }

// The modes of a server's TLS in which the gateway does not take it off.
const (
	passthrough     = "PASSTHROUGH"
	autoPassthrough = "AUTO_PASSTHROUGH"
)

// WaysBy finds the ways that VirtualServices open, as istiod does (createGatewayTCPFilterChainOpts in
// pilot/pkg/networking/core). A server that passes no TLS on has one route, that of the oldest
// VirtualService. Where several want it and do not tell their age, there is none here, unless it is certain
// that some of them are passed over.
func WaysBy(ctx context.Context, around surroundings.Surroundings, all []Routes) (ways []*IngressPath) {
	age := func(routes Routes) string { return routes.Root.At("metadata", "creationTimestamp").Text() }
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b Routes) int { return cmp.Compare(age(a), age(b)) })
	claims := map[*document.Node][]*IngressPath{}
	for _, routes := range all {
		for _, name := range routes.Root.At("spec", "gateways").Items() {
			namespace, name := gatewayNamed(name.Text(), routes.Namespace)
			gateway, _ := around.Object(ctx, surroundings.Gateway, namespace, name)
			for _, server := range gateway.Root.At("spec", "servers").Items() {
				found := waysThrough(IngressPath{gateway: gateway, called: namespace + "/" + name, server: server, routes: routes})
				if len(found) > 0 && found[0].tls() != passthrough {
					claims[server] = append(claims[server], found[0])
				}
				ways = append(ways, found...)
			}
		}
	}
	return slices.DeleteFunc(ways, func(way *IngressPath) bool {
		claim := claims[way.server]
		if len(claim) < 2 {
			return false
		}
		way.passed, way.unclear = claim[1:], age(all[0]) == ""
		return claim[0] != way || way.unclear && !slices.ContainsFunc(way.passed, func(other *IngressPath) bool { return way.misleads(ctx, around, other) })
	})
}

// misleads reports whether clients who dial a name of another VirtualService come where this one leads.
func (w *IngressPath) misleads(ctx context.Context, around surroundings.Surroundings, other *IngressPath) bool {
	host, port := w.Leads(ctx, around)
	otherHost, otherPort := other.Leads(ctx, around)
	return w.Host != other.Host && (host != otherHost || port != otherPort)
}

// Hosts are the names that clients dial who come this way: the own one, and those of VirtualServices that
// are passed over.
func (w *IngressPath) Hosts() []string {
	all := []string{w.Host}
	for _, other := range w.passed {
		all = append(all, other.Host)
	}
	return all
}

// Instead returns the way that a client wants who dials a name, where the gateway passes it over and leads him
// elsewhere; nil where it does not.
func (w *IngressPath) Instead(ctx context.Context, around surroundings.Surroundings, host string) *IngressPath {
	wanted, longest := w, w.owns(host)
	for _, other := range w.passed {
		if length := other.owns(host); length > longest {
			wanted, longest = other, length
		}
	}
	if wanted == w && w.unclear {
		wanted = w.passed[slices.IndexFunc(w.passed, func(other *IngressPath) bool { return w.misleads(ctx, around, other) })]
	}
	if wanted == w || !w.misleads(ctx, around, wanted) {
		return nil
	}
	return wanted
}

// owns is how long the name is by which the VirtualService of a way is for a host; 0 where it is not.
func (w *IngressPath) owns(host string) (longest int) {
	for _, name := range w.hosts() {
		if covers(name, host) {
			longest = max(longest, len(name))
		}
	}
	return longest
}

// Choose returns the way that a client takes who dials an address, or nil. Of several names the longest
// counts.
func Choose(ways []*IngressPath, host string, port int) (chosen *IngressPath) {
	longest := -1
	for _, way := range ways {
		if way.Port != port {
			continue
		}
		if way.names == nil && longest < 0 {
			chosen, longest = way, 0
		}
		for _, name := range way.names {
			if covers(name, host) && len(name) > longest {
				chosen, longest = way, len(name)
			}
		}
	}
	return chosen
}

// gatewayNamed reads how a VirtualService names a Gateway (resolveGatewayName in pilot/pkg/model).
func gatewayNamed(written, own string) (namespace, name string) {
	namespace, name, both := strings.Cut(written, "/")
	switch {
	case !both && strings.Contains(written, "."): // as it was once written: NAME.NAMESPACE.svc
		labels := strings.Split(written, ".")
		return labels[1], labels[0]
	case !both:
		return own, written
	case namespace == ".":
		return own, name
	default:
		return namespace, name
	}
}

// tls is the mode of the server's TLS; empty for one without.
func (w *IngressPath) tls() string {
	tls := w.server.Get("tls")
	if tls == nil {
		return ""
	}
	if mode := tls.Get("mode").Text(); mode != "" {
		return mode
	}
	return passthrough
}

// speaksHTTP reports whether a gateway reads what comes to the server as HTTP.
func (w *IngressPath) speaksHTTP() bool {
	protocol := strings.ToUpper(w.server.At("port", "protocol").Text())
	return strings.HasPrefix(protocol, "HTTP") && (protocol != "HTTPS" || w.tls() != passthrough) || strings.HasPrefix(protocol, "GRPC")
}

// waysThrough are those through the server of a way by the routes of its VirtualService.
func waysThrough(way IngressPath) (ways []*IngressPath) {
	number, _ := way.server.At("port", "number").Int()
	way.Port = int(number)
	hosts := way.hosts()
	if len(hosts) == 0 || way.speaksHTTP() || way.tls() == autoPassthrough {
		return nil
	}
	add := func(route *document.Node, host string, names []string) {
		one := way
		one.Host, one.names, one.to = host, names, route.Get("route").Items()[0].Get("destination")
		ways = append(ways, &one)
	}
	if way.tls() == passthrough {
		for _, route := range way.routes.Root.At("spec", "tls").Items() {
			for _, match := range route.Get("match").Items() {
				if names := textsOf(match.Get("sniHosts")); len(names) > 0 && len(route.Get("route").Items()) > 0 && way.fits(match) {
					add(route, names[0], names)
				}
			}
		}
		return ways
	}
	for _, route := range way.routes.Root.At("spec", "tcp").Items() {
		matches := route.Get("match").Items()
		if len(route.Get("route").Items()) == 0 || len(matches) > 0 && !slices.ContainsFunc(matches, way.fits) {
			continue
		}
		var names []string
		if way.tls() != "" {
			for _, written := range textsOf(way.server.Get("hosts")) {
				names = append(names, written[strings.LastIndexByte(written, '/')+1:])
			}
		}
		add(route, hosts[0], names)
		break // the first counts
	}
	return ways
}

// hosts are the names of the server that its VirtualService is for, those without a wildcard first.
func (w *IngressPath) hosts() (names []string) {
	for _, written := range textsOf(w.server.Get("hosts")) {
		from, name, scoped := strings.Cut(written, "/")
		if !scoped {
			from, name = "*", written
		}
		if from == "." {
			from, _, _ = strings.Cut(w.called, "/")
		}
		if from != "*" && from != w.routes.Namespace {
			continue
		}
		for _, host := range textsOf(w.routes.Root.At("spec", "hosts")) {
			switch {
			case covers(name, host):
				names = append(names, host)
			case covers(host, name):
				names = append(names, name)
			}
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return strings.Count(a, "*") - strings.Count(b, "*") })
	return names
}

// fits reports whether a route's match is for the server.
func (w *IngressPath) fits(match *document.Node) bool {
	port, limited := match.Get("port").Int()
	gateways := textsOf(match.Get("gateways"))
	return (!limited || int(port) == w.Port) && (len(gateways) == 0 || slices.ContainsFunc(gateways, func(written string) bool {
		namespace, name := gatewayNamed(written, w.routes.Namespace)
		return namespace+"/"+name == w.called
	}))
}

// covers reports whether a name, which may begin with a wildcard, stands for another one.
func covers(name, other string) bool {
	if end, wild := strings.CutPrefix(name, "*"); wild {
		return strings.HasSuffix(other, end)
	}
	return strings.EqualFold(name, other)
}
