package links

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Beyond traces a connection to a host outside the cluster, as far as egress from the mesh. It
// returns nil if the host is or may be a Service. entries holds all ServiceEntries.
func Beyond(ctx context.Context, state surroundings.Surroundings, from *End, host string, port int, entries []surroundings.Object) *Connection {
	_, known := mesh.ResolveHost(ctx, state, host, from.Object.Namespace)
	entry := entryFor(entries, from, host, port)
	_, err := netip.ParseAddr(host)
	if known == surroundings.Found || entry.Root == nil && (known == surroundings.Unknown || mesh.InCluster(host)) {
		return nil
	}
	c := &Connection{From: from, To: net.JoinHostPort(host, strconv.Itoa(port))}
	defer c.conclude()
	if err == nil && entry.Root == nil {
		c.add(Hop{Answer: mesh.Unknown, Message: "the owner of IP address " + host + " is unknown"})
		return c
	}
	c.add(Hop{Answer: mesh.Yes, Message: host + " is outside the cluster", In: entry, Node: entry.Root})
	c.add(Hop{Answer: mesh.Yes, Message: strconv.Itoa(port)})
	sidecar, only := registryOnly(ctx, state, from)
	switch {
	case from.Proxy.Answer == mesh.Unknown:
		c.add(Hop{Answer: mesh.Unknown, Message: from.unknownSidecarReason(), In: from.In, Node: from.Proxy.Node})
		return c
	case from.Proxy.Answer == mesh.No || mesh.OutboundBypass(from.Pod, port) != nil:
		c.add(Hop{Answer: mesh.Yes, Message: "the connection does not pass through a proxy"})
	case !only:
		c.add(Hop{Answer: mesh.Yes, Message: "the client's proxy allows all outbound traffic"})
	case entry.Root == nil:
		c.fail(from.displayName()+"'s proxy blocks hosts that are not in the mesh registry", fmt.Sprintf("add a ServiceEntry for %s with port %d", host, port),
			Hop{Code: verdict.LinkOutside, Message: "outboundTrafficPolicy is REGISTRY_ONLY, and no ServiceEntry matches " + c.To})
		return c
	case len(sidecar.Root.At("spec", "egress").Items()) > 0:
		c.add(Hop{Answer: mesh.Unknown, Message: fmt.Sprintf("whether Sidecar %s imports ServiceEntry %s is not evaluated", nameOf(sidecar), nameOf(entry)), In: sidecar, Node: sidecar.Root})
		return c
	default:
		c.add(Hop{Answer: mesh.Yes, Message: "ServiceEntry " + nameOf(entry) + " allows the connection", In: entry, Node: entry.Root})
	}
	c.add(Hop{Answer: mesh.Yes, Message: "no policy applies outside the mesh"})
	c.add(Hop{Answer: mesh.Unknown, Message: "the mesh allows the connection, but the external listener is unknown"})
	return c
}

// entryFor returns a ServiceEntry for host and port that is exported to the client's namespace, or
// the zero Object.
func entryFor(entries []surroundings.Object, from *End, host string, port int) surroundings.Object {
	i := slices.IndexFunc(entries, func(entry surroundings.Object) bool {
		spec, exported := entry.Root.Get("spec"), textsOf(entry.Root.At("spec", "exportTo"))
		seen := len(exported) == 0 || slices.Contains(exported, "*") || slices.Contains(exported, from.Object.Namespace) ||
			slices.Contains(exported, ".") && entry.Root.At("metadata", "namespace").Text() == from.Object.Namespace
		return seen && slices.ContainsFunc(slices.Concat(textsOf(spec.Get("hosts")), textsOf(spec.Get("addresses"))), func(name string) bool { return covers(name, host) }) &&
			slices.ContainsFunc(spec.Get("ports").Items(), func(each *document.Node) bool { number, _ := each.Get("number").Int(); return int(number) == port })
	})
	if i < 0 {
		return surroundings.Object{}
	}
	return entries[i]
}
