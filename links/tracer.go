package links

import (
	"context"
	"net"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/meshid/proxyheader"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/network/multicluster"
	"github.com/sluice-dev/sluice/internal/network/netpol"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// Topology is what a Tracer needs to know in addition to cluster state.
type Topology struct {
	// Servers lists all workloads that may be behind an address.
	Servers []*Server
	// Entries and Routes list the ServiceEntries and VirtualServices of all namespaces.
	Entries []surroundings.Object
	Routes  []Routes
	// Live is true if the servers are all the running pods of a cluster.
	Live bool
	// OnlyFailures skips the work that can only turn unknown into yes, or no into unknown because an
	// export is from an earlier release.
	OnlyFailures bool
	// Reviewed reports whether an object is among the manifests under review. It may be nil.
	Reviewed func(surroundings.Object) bool
}

// Tracer traces connections. It prepares each policy and Service once, so that the cost of a
// connection does not grow with their number. It is not safe for concurrent use.
type Tracer struct {
	Topology
	state *cachedState
	index *backendIndex

	// The rest are caches.
	ambient       mesh.Answer
	clusters      *multicluster.Mesh
	enrolled      []*netpol.Peer
	selectors     map[selectorScope]*selectorIndex
	rules         map[ruleKey][]surroundings.Object
	routes        map[serviceKey][]Routes
	meshRoutes    []Routes
	entries       map[int][]surroundings.Object
	policies      map[*document.Node]*policy
	authorizers   map[podKey]*authorizer
	firewalls     map[podKey]*firewall
	sidecars      map[podKey][]surroundings.Object
	services      map[*backend][]mesh.Host
	receivers     map[*backend]*proxyheader.Receiver
	offers        []offer
	namespaces    map[string]netpol.Labels
	foreignGaps   map[string][]surroundings.Kind
	unmodeled     map[*document.Node]unmodeledField
	substitutions map[*document.Node]*Tracer
}

// podKey identifies a pod. Ends are copied, but their trees are not.
type podKey struct {
	pod       *document.Node
	namespace string
}

// NewTracer returns a Tracer for the given state, which must not change afterward.
func NewTracer(state surroundings.Surroundings, topology Topology) *Tracer {
	return newTracer(state, topology, newBackendIndex(topology.Servers))
}

func newTracer(state surroundings.Surroundings, topology Topology, index *backendIndex) *Tracer {
	return &Tracer{
		Topology: topology, state: newCachedState(state), index: index,
		selectors: map[selectorScope]*selectorIndex{}, rules: map[ruleKey][]surroundings.Object{}, routes: map[serviceKey][]Routes{},
		entries: map[int][]surroundings.Object{}, policies: map[*document.Node]*policy{}, authorizers: map[podKey]*authorizer{},
		firewalls: map[podKey]*firewall{}, sidecars: map[podKey][]surroundings.Object{}, services: map[*backend][]mesh.Host{},
		namespaces: map[string]netpol.Labels{}, foreignGaps: map[string][]surroundings.Kind{},
		receivers: map[*backend]*proxyheader.Receiver{}, unmodeled: map[*document.Node]unmodeledField{}, substitutions: map[*document.Node]*Tracer{},
	}
}

// In returns a Tracer for the same topology in other cluster state.
func (t *Tracer) In(state surroundings.Surroundings) *Tracer {
	return newTracer(state, t.Topology, t.index)
}

// State returns the Tracer's cluster state, with its lookups cached.
func (t *Tracer) State() surroundings.Surroundings { return t.state }

// Trace traces a connection from a client to an address as the client writes it. For a Kafka
// listener, it goes on to the advertised address of each broker.
func (t *Tracer) Trace(ctx context.Context, from *End, to Address, usage Usage) *Connection {
	return t.explore(func(w *world) *Connection {
		c := newConnection(w, from, to)
		c.Usage, c.Protocol = usage, usage.Protocol
		c.From = c.withMode(ctx, from)
		c.follow(ctx, to.Host, to.Port)
		c.conclude()
		c.From = from
		return c
	})
}

func newConnection(w *world, from *End, to Address) *Connection {
	return &Connection{From: from, To: net.JoinHostPort(to.Host, strconv.Itoa(to.Port)), world: w, Hops: make([]Hop, 0, len(allSteps))}
}

// Judge traces one connection from a client to host and port. servers lists the workloads that may
// be behind the address. Use a Tracer for more than one.
func Judge(ctx context.Context, state surroundings.Surroundings, from *End, host string, port int, servers []*Server) *Connection {
	return NewTracer(state, Topology{Servers: servers}).Trace(ctx, from, Address{host, port}, Usage{})
}

// Serves reports whether a Service selects a server with known listeners, directly or through a
// VirtualService or an external name.
func (t *Tracer) Serves(service mesh.Host) bool {
	return service.Service.Root.At("spec", "externalName") != nil || len(t.routesFor(service)) > 0 ||
		slices.ContainsFunc(t.index.behind(service), func(b *backend) bool { return len(b.Ports) > 0 })
}

// IsAmbiguous reports whether a host may name a Service that has conflicting definitions.
func (t *Tracer) IsAmbiguous(ctx context.Context, host, namespace string) bool {
	return slices.ContainsFunc(topology.Origin{Namespace: namespace}.Meanings(host), func(meant mesh.Host) bool {
		return slices.ContainsFunc(t.state.gapsIn(ctx, surroundings.Service, meant.Namespace), func(gap surroundings.Gap) bool { return gap.Name == meant.Name })
	})
}
