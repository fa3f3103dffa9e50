package links

import (
	"context"
	"net"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/network/entrypoint"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// entryPoint is a way into the cluster that bypasses Istio's gateways, with the pods behind it.
type entryPoint struct {
	*entrypoint.Point
	pods []*backend
}

// listenerOf returns the listener of a pod that the entry point leads to, or nil.
func (e *entryPoint) listenerOf(b *backend) *ListeningPort {
	return b.on(workload.TargetPort(b.Pod, tcpPort(e.Service.Service, e.ServicePort)))
}

func (e *entryPoint) selects(b *backend) bool { return slices.ContainsFunc(e.pods, b.isSamePod) }

// isOnlyFor reports whether the entry point leads to one broker and no other pod.
func (e *entryPoint) isOnlyFor(b *backend) bool {
	return len(e.pods) > 0 && !slices.ContainsFunc(e.pods, func(other *backend) bool { return !b.isSamePod(other) })
}

// isForKafka reports whether the pods are Kafka's or ZooKeeper's.
func (e *entryPoint) isForKafka() bool {
	return slices.ContainsFunc(e.pods, func(b *backend) bool { return len(b.Ports) > 0 })
}

func (e *entryPoint) address() string { return net.JoinHostPort(e.Address()) }

// serverNamespaces returns the namespaces with Kafka or ZooKeeper pods.
func (t *Tracer) serverNamespaces() (all []string) {
	for _, server := range t.Servers {
		if len(server.Ports) > 0 && !slices.Contains(all, server.Object.Namespace) {
			all = append(all, server.Object.Namespace)
		}
	}
	return all
}

// entryPoints returns those in the servers' namespaces. Services for several pods come first.
func (in *Ingress) entryPoints(ctx context.Context, t *Tracer) []*entryPoint {
	return cached(in.entries, t, func() (all []*entryPoint) {
		var created entrypoint.Collector
		for _, b := range t.index.all {
			if b.Broker {
				created.Add(ctx, t.state, b.Config, b.Object, b.replica.Name)
			}
		}
		points := created.Points
		for _, namespace := range t.serverNamespaces() {
			for _, service := range t.servicesIn(ctx, namespace) {
				points = append(points, entrypoint.OfService(service)...)
			}
		}
		for _, point := range points {
			all = append(all, &entryPoint{point, t.index.behind(point.Service)})
		}
		slices.SortStableFunc(all, func(a, b *entryPoint) int { return len(b.pods) - len(a.pods) })
		return all
	})
}

// created returns what an operator creates to expose a listener of the broker. ok is false if no operator does so.
func (b *backend) created(listening *ListeningPort) (c entrypoint.Created, ok bool) {
	return entrypoint.CreatedFor(b.Config.Root, b.Object.Name, b.replica.Name, listening.Number)
}

// servesClients reports whether a port is a Kafka listener that applications may use.
func (l *ListeningPort) servesClients() bool {
	return l != nil && l.Name != "" && !l.Quorum && !l.Reserved
}

// listenerKey identifies a listener of a Kafka cluster.
type listenerKey struct {
	cluster, name string
	// server is set if the cluster is unknown.
	server *Server
}

func (b *backend) keyOf(listening *ListeningPort) listenerKey {
	if b.Cluster == "" {
		return listenerKey{name: listening.Name, server: b.Server}
	}
	return listenerKey{cluster: b.Cluster, name: listening.Name}
}

// traceEntryPoints traces a connection for each entry point that clients can bootstrap from. The Service of
// a single broker only counts if its listener has no other.
func (in *Ingress) traceEntryPoints(ctx context.Context) (all []*Connection) {
	seen := map[listenerKey]bool{}
	for _, e := range in.entryPoints(ctx, in.tracer) {
		at := slices.IndexFunc(e.pods, func(b *backend) bool { return b.Broker && e.listenerOf(b).servesClients() })
		if at < 0 || e.Incidental {
			continue
		}
		b := e.pods[at]
		key := b.keyOf(e.listenerOf(b))
		if seen[key] && e.isOnlyFor(b) {
			continue
		}
		seen[key] = true
		host, port := e.Address()
		to := Address{host, e.Port}
		// Docker Desktop and kind publish ports on localhost, and an ingress controller can have any port.
		switch advertised, literal := literalAddress(b.advertised(e.listenerOf(b))); {
		case !literal:
		case workload.IsLoopback(advertised.Host) && slices.ContainsFunc(in.entryPoints(ctx, in.tracer), func(own *entryPoint) bool { return own.Port == advertised.Port && own.selects(b) }):
			to.Host = advertised.Host
		case e.RoutesByName():
			to.Port = advertised.Port
		}
		if e.RoutesByName() && slices.ContainsFunc(in.pathsIn(ctx, in.tracer), func(path *IngressPath) bool { return path.lists(host) && path.leadsTo(ctx, in.tracer, e.Service) }) {
			continue // users choose this listener type for its Services and certificates, and route them by hand
		}
		all = append(all, in.tracer.explore(func(w *world) *Connection {
			c := newConnection(w, nil, to)
			if e.Port == 0 {
				c.To = net.JoinHostPort(host, port)
			}
			in.enterAt(ctx, c, e, to, outcome{})
			return c
		}))
	}
	return all
}

func (w *IngressPath) leadsTo(ctx context.Context, t *Tracer, service mesh.Host) bool {
	host, _ := w.Leads(ctx, t.state)
	return service.NamedIn(w.routes.Namespace, host)
}

// candidates returns the entry points to Kafka or ZooKeeper that may have an address, narrowed to the most
// likely ones. exact is true if they are known to have the host.
func (in *Ingress) candidates(ctx context.Context, t *Tracer, to Address) (found []*entryPoint, exact bool) {
	found = filter(in.entryPoints(ctx, t), func(e *entryPoint) bool {
		return e.isForKafka() && (e.MayListenOn(to.Port) && e.MayHave(to.Host) || e.RoutesByName() && e.Has(to.Host))
	})
	prefer := func(keep func(*entryPoint) bool) bool {
		kept := filter(found, keep)
		if len(kept) > 0 {
			found = kept
		}
		return len(kept) > 0
	}
	exact = prefer(func(e *entryPoint) bool { return e.Has(to.Host) })
	prefer(func(e *entryPoint) bool { return e.Port != 0 })
	// A name that a broker advertises belongs to its cluster, and any other name is a bootstrap address.
	advertising := func(e *entryPoint) bool {
		return slices.ContainsFunc(e.pods, func(b *backend) bool { return b.advertises(e.listenerOf(b), to) })
	}
	if prefer(advertising) {
		prefer(func(e *entryPoint) bool { return len(e.pods) == 1 })
		return found, exact
	}
	all := found
	return filter(all, func(e *entryPoint) bool {
		return len(e.pods) > 1 || !slices.ContainsFunc(all, func(other *entryPoint) bool { return len(other.pods) > 1 && other.selects(e.pods[0]) })
	}), exact
}

// advertises reports whether a broker advertises an address on a listener, which may be nil.
func (b *backend) advertises(listening *ListeningPort, to Address) bool {
	if listening == nil {
		return false
	}
	own, literal := literalAddress(b.advertised(listening))
	return literal && own.Port == to.Port && entrypoint.SameHost(own.Host, to.Host)
}

// isServiceName reports whether a host is in the DNS zone of Services, with any cluster domain.
func isServiceName(host string) bool {
	labels := strings.Split(strings.ToLower(strings.TrimSuffix(host, ".")), ".")
	at := slices.Index(labels[1:], "svc") + 1
	return at > 1 || at == 1 && (len(labels) == 2 || domainOf(host) == defaultDomain) // kafka.svc.example.com is public
}
