package graph

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/network/operatornet"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// replacement finds the connections that break while running pods are replaced by pods in another
// data plane mode. It compares pairs of pods, not addresses: in a move that is half done, an address
// may already fail for one pod, and the cluster still depends on the others.
type replacement struct {
	before *Network
	pods   []*replacedPod
	// byServer finds a pod by the server that it is in before.
	byServer map[*links.Server]*replacedPod
	tracers  map[string]*links.Tracer
	// cuts holds the result, by the member of the later network whose restart causes it.
	cuts map[*Member][]*Connection
}

// replacedPod is a running pod, which stands for all pods of its member.
type replacedPod struct {
	index int
	// member is the pod now. next is its replacement, or nil if that has the same mode.
	member, next *Member
	// server and nextServer have only this pod. They are nil unless it runs Kafka or ZooKeeper.
	server, nextServer *links.Server
	// several is true if it stands for more than one pod.
	several bool
}

// cutByReplacing returns the connections that work now, and fail or are unknown once the pods of a
// member, and perhaps others, have been replaced.
func (n *Network) cutByReplacing(ctx context.Context, member *Member) []*Connection {
	if n.move.replacement == nil {
		r := newReplacement(n.move.before, n)
		for _, from := range r.pods {
			for _, to := range r.routesOf(ctx, from) {
				r.check(ctx, from, to)
			}
		}
		n.move.replacement = r
	}
	return n.move.replacement.cuts[member]
}

func newReplacement(before, after *Network) *replacement {
	r := &replacement{before: before, byServer: map[*links.Server]*replacedPod{}, tracers: map[string]*links.Tracer{}, cuts: map[*Member][]*Connection{}}
	later := map[string]*Member{}
	for _, member := range after.Members {
		later[member.podName()] = member
	}
	servers, nextServers := before.serversByPod(), after.serversByPod()
	for _, member := range before.Members {
		if member.absent || member.In.Root.Get("kind").Text() != "Pod" {
			continue
		}
		pod := &replacedPod{index: len(r.pods), member: member}
		if next := later[member.podName()]; next != nil && next.Proxy.Mode() != member.Proxy.Mode() {
			pod.next = next
		}
		if server := servers[member.Pod]; server != nil && (len(server.Ports) > 0 || member.runsServer()) && len(server.Replicas) > 0 {
			pod.server, pod.several, r.byServer[server] = onlyOwnPod(server), len(server.Replicas) > 1, pod
			if pod.nextServer = pod.server; pod.next != nil && nextServers[pod.next.Pod] != nil {
				pod.nextServer = onlyOwnPod(nextServers[pod.next.Pod])
			}
		}
		r.pods = append(r.pods, pod)
	}
	return r
}

func (m *Member) podName() string {
	return m.Object.Namespace + "/" + m.Pod.At("metadata", "name").Text()
}

func (n *Network) serversByPod() map[*document.Node]*links.Server {
	all := map[*document.Node]*links.Server{}
	for _, server := range n.servers {
		all[server.Pod] = server
	}
	return all
}

// onlyOwnPod narrows a server to the pod that describes it. The pod counts as ready, because its
// readiness says nothing about the policies.
func onlyOwnPod(server *links.Server) *links.Server {
	one := *server
	at := slices.IndexFunc(server.Replicas, func(replica links.Replica) bool { return replica.Name == server.Pod.At("metadata", "name").Text() })
	if len(server.Replicas) > 0 {
		one.Replicas = []links.Replica{server.Replicas[max(at, 0)]}
		one.Replicas[0].Unready = false
	}
	return &one
}

// check traces a route in each state that the restart can pass through, the smallest changes first.
func (r *replacement) check(ctx context.Context, from *replacedPod, to *route) {
	if ctx.Err() != nil || to.pod == from && !from.several { // a pod's connection to itself bypasses its proxy
		return
	}
	// All pods of a headless Service share one TLS mode, so a third pod can cut off two others.
	others := slices.DeleteFunc(slices.Clone(to.sharing), func(pod *replacedPod) bool { return pod == from || pod == to.pod })
	var causes [][]*replacedPod
	for _, cause := range [][]*replacedPod{{to.pod}, {from}, others} {
		if cause = slices.DeleteFunc(cause, func(pod *replacedPod) bool { return pod == nil || pod.next == nil }); len(cause) > 0 {
			causes = append(causes, cause)
		}
	}
	if len(causes) == 0 || worstHop(r.trace(ctx, from, to, nil)).Answer == mesh.No {
		return
	}
	var failed []int
	for state := 1; state < 1<<len(causes); state++ {
		if slices.ContainsFunc(failed, func(part int) bool { return state&part == part }) {
			continue
		}
		var replaced []*replacedPod
		for i, cause := range causes {
			if state&(1<<i) != 0 {
				replaced = append(replaced, cause...)
			}
		}
		found := r.describe(from, to, r.trace(ctx, from, to, replaced))
		if found == nil {
			continue
		}
		if found.Answer == mesh.No {
			failed = append(failed, state)
		}
		for _, pod := range replaced {
			r.cuts[pod.next] = append(r.cuts[pod.next], found)
		}
	}
}

// trace follows a route while exactly the given pods have been replaced.
func (r *replacement) trace(ctx context.Context, from *replacedPod, to *route, replaced []*replacedPod) *links.Connection {
	end := from.member.End
	if slices.Contains(replaced, from) {
		end = from.next.End
	}
	key := fmt.Sprint(indexesOf(replaced), indexesOf(to.hidden))
	if r.tracers[key] == nil {
		topology := r.before.tracer.Topology
		topology.Servers = nil
		for _, server := range r.before.servers {
			switch pod := r.byServer[server]; {
			case pod == nil:
				topology.Servers = append(topology.Servers, server)
			case slices.Contains(to.hidden, pod):
			case slices.Contains(replaced, pod):
				topology.Servers = append(topology.Servers, pod.nextServer)
			default:
				topology.Servers = append(topology.Servers, pod.server)
			}
		}
		r.tracers[key] = links.NewTracer(r.before.state, topology)
	}
	return r.tracers[key].Trace(ctx, end, to.Address, to.usage)
}

// indexesOf identifies the servers among some pods.
func indexesOf(pods []*replacedPod) (all []int) {
	for _, pod := range pods {
		if pod.server != nil {
			all = append(all, pod.index)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// worstHop returns the hop that fails, or else the one that leaves the mesh's part in a connection
// unknown, or else the zero Hop. The brokers' advertised addresses are routes of their own.
func worstHop(c *links.Connection) (worst links.Hop) {
	for i := range c.Hops[:len(c.Hops)-1] {
		hop := &c.Hops[i]
		switch {
		case hop.Answer == mesh.No:
			return *hop
		case hop.Answer != mesh.Unknown || worst.Answer != "" || c.External:
		case hop.Name == "TLS", hop.Name == "policy", hop.Name != "listener" && c.Hops[i+1].Answer == "":
			worst = *hop
		}
	}
	return worst
}

// describe returns a connection with the object that cuts it and the way out, or nil if it works.
func (r *replacement) describe(from *replacedPod, to *route, c *links.Connection) *Connection {
	hop := worstHop(c)
	if hop.Answer == "" || hop.Answer == mesh.Unknown && to.pod == nil && to.usage.Protocol == links.OtherProtocol {
		return nil
	}
	kind := from.member.kind
	if kind == objects.OtherClient && from.server != nil {
		kind = objects.NodeClient
	}
	if c.Answer = hop.Answer; hop.Answer == mesh.Unknown {
		c.Because, c.Fix = hop.Message, ""
		return &Connection{Connection: c, Rule: kind.Rule()}
	}
	switch hop.Code {
	case verdict.LinkPlainToStrict, verdict.LinkHeadlessAmbient:
		c.Because, c.Fix = hop.Message, "set these ports to PERMISSIVE"
	case verdict.LinkNoSidecar:
		c.Because, c.Fix = hop.Message+", but the server has no sidecar", "remove the tls setting from that DestinationRule, or override it with DISABLE"
	case verdict.LinkDenied, verdict.LinkNotAllowed:
		c.Because, c.Fix = hop.Message+" rejects it", `allow these ports without an identity, or annotate the policy with istio.io/dry-run: "true"`
	default:
		if name := hop.In.Root.At("metadata", "name").Text(); surroundings.KindOf(hop.In.Root) == surroundings.DestinationRule {
			c.Because += " (DestinationRule " + name + ")"
		}
	}
	if link := from.member.linkTo(c); link != nil && operated.AnyUnguarded(link.of.model, link.ports) {
		c.Fix = operatornet.KeepClosed(link.of.model, "keep the nodes in their mode")
	}
	if to.guessed {
		c.Answer, c.Because = mesh.Unknown, "the config does not show which ports the pods use between them, and this one would be blocked: "+c.Because
	}
	c.Fix = cmp.Or(c.Fix, "see sluice can-connect")
	return &Connection{Connection: c, Rule: kind.Rule()}
}
