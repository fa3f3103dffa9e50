package links

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Routes is a VirtualService and its namespace.
type Routes struct {
	surroundings.Object
	Namespace string
}

// Routes returns the VirtualService, TLSRoute or TCPRoute that routes an external client, or nil
// if the client uses no gateway.
func (c *Connection) Routes() *document.Node {
	if c.path == nil {
		return nil
	}
	return c.path.routes.Root
}

// IngressPath is a path from outside the cluster to a Service: a Gateway server and a
// VirtualService route bound to it, or a Gateway API listener and a route attached to it.
type IngressPath struct {
	// Host is a hostname that clients use, possibly a wildcard. Port is the Gateway server's port.
	Host string
	Port int

	gateway surroundings.Object
	// gatewayName is the Gateway's NAMESPACE/NAME.
	gatewayName string
	server      *document.Node
	routes      Routes
	// targets lists the route's destinations that have a weight, and to is the one that is traced.
	targets []*document.Node
	to      *document.Node
	// hostnames lists the names that the server and the route share, with wildcards last.
	hostnames []string
	// detached is set if the route names the Gateway, but does not apply to it.
	detached outcome
	// among lists the VirtualServices that the path was built from.
	among []Routes
	// ingress is set on the copy of a path that a connection takes.
	ingress *Ingress
	// direct is true for a path without an Istio gateway, which only has ingress and entry. entry is nil
	// for kubectl port-forward.
	direct bool
	entry  *entryPoint
	// names lists the SNI names that select the server. It is nil if the server accepts all traffic
	// on the port.
	names []string
	// shadowed lists the paths of other VirtualServices on the same server, which receive no
	// traffic. orderUnknown is true if this path may be the shadowed one instead.
	shadowed     []*IngressPath
	orderUnknown bool
}

// Gateway returns the path's Gateway.
func (w *IngressPath) Gateway() surroundings.Object { return w.gateway }

// The TLS modes in which a gateway does not terminate TLS.
const (
	passthrough     = "PASSTHROUGH"
	autoPassthrough = "AUTO_PASSTHROUGH"
)

// WaysBy returns the ingress paths that the VirtualServices define, following istiod
// (createGatewayTCPFilterChainOpts in pilot/pkg/networking/core). A server without TLS passthrough
// uses only the route of the oldest VirtualService. If several compete and have no creation
// timestamps, the server gets a path only if some clients are certain to be misrouted.
func WaysBy(ctx context.Context, state surroundings.Surroundings, all []Routes) (paths []*IngressPath) {
	return withoutShadowed(ctx, state, boundPaths(ctx, state, all))
}

// boundPaths returns a path for each route of a VirtualService and each server that it is bound to.
func boundPaths(ctx context.Context, state surroundings.Surroundings, all []Routes) (paths []*IngressPath) {
	for _, routes := range all {
		for _, name := range routes.Root.At("spec", "gateways").Items() {
			namespace, name := parseGatewayRef(name.Text(), routes.Namespace)
			gateway, _ := state.Object(ctx, surroundings.Gateway, namespace, name)
			for _, server := range gateway.Root.At("spec", "servers").Items() {
				paths = append(paths, pathsThrough(IngressPath{gateway: gateway, gatewayName: namespace + "/" + name, server: server, routes: routes, among: all})...)
			}
		}
	}
	return paths
}

// age returns the creation timestamp of the path's route, or "" for a manifest that has none.
func (w *IngressPath) age() string { return w.routes.Root.At("metadata", "creationTimestamp").Text() }

// withoutShadowed sorts paths by age, and leaves one for each server without TLS passthrough.
func withoutShadowed(ctx context.Context, state surroundings.Surroundings, paths []*IngressPath) []*IngressPath {
	slices.SortStableFunc(paths, func(a, b *IngressPath) int { return cmp.Compare(a.age(), b.age()) })
	claims := map[*document.Node][]*IngressPath{}
	for _, path := range paths {
		claimed := slices.ContainsFunc(claims[path.server], func(other *IngressPath) bool { return other.routes.Root == path.routes.Root })
		if path.tls() != passthrough && !claimed {
			claims[path.server] = append(claims[path.server], path)
		}
	}
	return slices.DeleteFunc(paths, func(path *IngressPath) bool {
		claim := claims[path.server]
		if len(claim) < 2 {
			return false
		}
		path.shadowed, path.orderUnknown = claim[1:], claim[0].age() == ""
		return claim[0] != path || path.orderUnknown && !slices.ContainsFunc(path.shadowed, func(other *IngressPath) bool { return path.misroutes(ctx, state, other) })
	})
}

// misroutes reports whether clients of other's hostname would reach the wrong destination through
// this path.
func (w *IngressPath) misroutes(ctx context.Context, state surroundings.Surroundings, other *IngressPath) bool {
	return w.Host != other.Host && w.leadsElsewhere(ctx, state, other)
}

// leadsElsewhere reports whether two paths have different destinations.
func (w *IngressPath) leadsElsewhere(ctx context.Context, state surroundings.Surroundings, other *IngressPath) bool {
	host, port := w.Leads(ctx, state)
	otherHost, otherPort := other.Leads(ctx, state)
	return host != otherHost || port != otherPort
}

// Hosts returns the hostnames whose clients take this path: its own, and those of shadowed
// VirtualServices.
func (w *IngressPath) Hosts() []string {
	all := []string{w.Host}
	for _, other := range w.shadowed {
		all = append(all, other.Host)
	}
	return all
}

// Instead returns the shadowed path that a client of host intends to take, if the gateway routes it
// to another destination. Otherwise it returns nil.
func (w *IngressPath) Instead(ctx context.Context, state surroundings.Surroundings, host string) *IngressPath {
	wanted, longest := w, w.matchLength(host)
	for _, other := range w.shadowed {
		if length := other.matchLength(host); length > longest {
			wanted, longest = other, length
		}
	}
	if wanted == w && w.orderUnknown {
		wanted = w.shadowed[slices.IndexFunc(w.shadowed, func(other *IngressPath) bool { return w.misroutes(ctx, state, other) })]
	}
	if wanted == w || !w.misroutes(ctx, state, wanted) {
		return nil
	}
	return wanted
}

// matchLength returns the length of the path's longest hostname that matches host, or 0.
func (w *IngressPath) matchLength(host string) int { return longestMatch(w.hostnames, host) }

func longestMatch(names []string, host string) (longest int) {
	for _, name := range names {
		if covers(name, host) {
			longest = max(longest, len(name))
		}
	}
	return longest
}

// Choose returns the path that a connection to host and port takes, or nil. The longest matching
// name wins.
func Choose(paths []*IngressPath, host string, port int) (chosen *IngressPath) {
	return chooseByName(filter(paths, func(path *IngressPath) bool { return path.Port == port }), host)
}

// chooseByName is like Choose for the paths of one port.
func chooseByName(paths []*IngressPath, host string) (chosen *IngressPath) {
	longest := -1
	for _, path := range paths {
		if path.names == nil && longest < 0 {
			chosen, longest = path, 0
		}
		for _, name := range path.names {
			if covers(name, host) && len(name) > longest {
				chosen, longest = path, len(name)
			}
		}
	}
	return chosen
}

// parseGatewayRef parses a Gateway reference in a VirtualService (resolveGatewayName in
// pilot/pkg/model).
func parseGatewayRef(written, own string) (namespace, name string) {
	namespace, name, both := strings.Cut(written, "/")
	switch {
	case !both && strings.Contains(written, "."): // legacy form: NAME.NAMESPACE.svc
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

// tls returns the server's TLS mode, or "" if it has no TLS.
func (w *IngressPath) tls() string {
	if w.isGatewayAPI() {
		return listenerTLS(w.server)
	}
	tls := w.server.Get("tls")
	if tls == nil {
		return ""
	}
	if mode := tls.Get("mode").Text(); mode != "" {
		return mode
	}
	return passthrough
}

// speaksHTTP reports whether the gateway parses the server's traffic as HTTP.
func (w *IngressPath) speaksHTTP() bool {
	protocol := strings.ToUpper(w.server.At("port", "protocol").Text())
	return strings.HasPrefix(protocol, "HTTP") && (protocol != "HTTPS" || w.tls() != passthrough) || strings.HasPrefix(protocol, "GRPC")
}

// pathsThrough returns one path for each route of the VirtualService that applies to the given
// path's server.
func pathsThrough(path IngressPath) (paths []*IngressPath) {
	number, _ := path.server.At("port", "number").Int()
	path.Port = int(number)
	path.hostnames = path.sharedHosts()
	if len(path.hostnames) == 0 || path.speaksHTTP() || path.tls() == autoPassthrough {
		return nil
	}
	add := func(route *document.Node, host string, names []string) {
		one := path
		one.Host, one.names, one.targets = host, names, destinationsOf(route)
		one.to = one.targets[0]
		paths = append(paths, &one)
	}
	if path.tls() == passthrough {
		for _, route := range path.routes.Root.At("spec", "tls").Items() {
			for _, match := range route.Get("match").Items() {
				if names := textsOf(match.Get("sniHosts")); len(names) > 0 && len(route.Get("route").Items()) > 0 && path.matches(match) {
					add(route, names[0], names)
				}
			}
		}
		return paths
	}
	for _, route := range path.routes.Root.At("spec", "tcp").Items() {
		matches := route.Get("match").Items()
		if len(route.Get("route").Items()) == 0 || len(matches) > 0 && !slices.ContainsFunc(matches, path.matches) {
			continue
		}
		var names []string
		if path.tls() != "" {
			names = serverNames(path.server)
		}
		add(route, path.hostnames[0], names)
		break // the first matching route wins
	}
	return paths
}

// destinationsOf returns the destinations of a route that receive connections. There is at least one
// if the route lists any.
func destinationsOf(route *document.Node) (all []*document.Node) {
	targets := route.Get("route").Items()
	if weighted := filter(targets, func(target *document.Node) bool { weight, _ := target.Get("weight").Int(); return weight > 0 }); len(weighted) > 0 {
		targets = weighted
	}
	for _, target := range targets {
		all = append(all, target.Get("destination"))
	}
	return all
}

// sharedHosts returns the hostnames that the server and the VirtualService share, with wildcards last.
func (w *IngressPath) sharedHosts() (names []string) {
	for _, written := range textsOf(w.server.Get("hosts")) {
		from, name, scoped := strings.Cut(written, "/")
		if !scoped {
			from, name = "*", written
		}
		if from == "." {
			from, _, _ = strings.Cut(w.gatewayName, "/")
		}
		if from != "*" && from != w.routes.Namespace {
			continue
		}
		names = append(names, intersect(name, textsOf(w.routes.Root.At("spec", "hosts")))...)
	}
	slices.SortStableFunc(names, func(a, b string) int { return strings.Count(a, "*") - strings.Count(b, "*") })
	return names
}

// intersect returns the hostnames that match both name and one of hosts.
func intersect(name string, hosts []string) (names []string) {
	for _, host := range hosts {
		switch {
		case covers(name, host):
			names = append(names, host)
		case covers(host, name):
			names = append(names, name)
		}
	}
	return names
}

// matches reports whether a route's match applies to the server.
func (w *IngressPath) matches(match *document.Node) bool {
	port, limited := match.Get("port").Int()
	gateways := textsOf(match.Get("gateways"))
	return (!limited || int(port) == w.Port) && (len(gateways) == 0 || slices.ContainsFunc(gateways, func(written string) bool {
		namespace, name := parseGatewayRef(written, w.routes.Namespace)
		return namespace+"/"+name == w.gatewayName
	}))
}

// covers reports whether name, which may start with a wildcard, matches other.
func covers(name, other string) bool {
	if end, wild := strings.CutPrefix(name, "*"); wild {
		return strings.HasSuffix(strings.ToLower(other), strings.ToLower(end))
	}
	return strings.EqualFold(name, other)
}
