package pipeline

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/network/strimzinet"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// managed is a Strimzi resource in a network.
type managed struct {
	*strimzi.Model
	request Request
	// running is the model with the visible pods in place of predicted ones.
	running *strimzi.Model
	// operated is true if its Cluster Operator is a member of the network.
	operated bool
	// ambiguous is true if the manifests define it more than once with different listeners, as
	// overlays can.
	ambiguous bool
}

// strimziLink is one connection that a member makes for a Strimzi resource.
type strimziLink struct {
	Address
	of *managed
	// ports lists all ports of the target's component that the member needs.
	ports []int
}

// addModel adds a resource once. One under review comes first, and replaces its copy in the context.
func (n *Network) addModel(m *strimzi.Model, request Request, underReview bool) {
	at := slices.IndexFunc(n.managed, func(other *managed) bool {
		name := other.Object
		name.APIVersion = m.Object.APIVersion
		return name == m.Object
	})
	if at < 0 {
		n.managed = append(n.managed, &managed{Model: m, request: request})
		return
	}
	samePort := func(a, b strimzi.Listener) bool { return a.Name == b.Name && a.Type == b.Type && a.Port == b.Port }
	if first := n.managed[at]; underReview == n.reviewed[first.Object] && !slices.EqualFunc(first.Listeners, m.Listeners, samePort) {
		first.ambiguous = true
	}
}

// addManaged adds the pods of a Strimzi resource, and returns the Services and NetworkPolicies that it gets. Visible pods
// show whether they have a sidecar, and the resource shows what they listen on and connect to.
func (n *Network) addManaged(ctx context.Context, m *managed) []surroundings.Object {
	state := n.pipeline.surroundings
	var adopted []*strimzi.Group
	var members []*Member
	for _, member := range n.Members {
		g := m.Adopt(member.In, member.Pod, member.Object.Namespace)
		if g == nil {
			continue
		}
		n.servers = slices.DeleteFunc(n.servers, func(server *links.Server) bool { return server.End == member.End })
		if member.superseded() {
			member.client.Dials = nil
			continue
		}
		adopted, members = append(adopted, g), append(members, member)
	}
	m.running = m.WithRunning(adopted, n.extent == Running)
	groups := slices.Clone(adopted)
	for _, g := range m.running.Groups {
		if slices.Contains(adopted, g) {
			continue
		}
		end := strimzinet.End(ctx, m.Model, g, state)
		member := &Member{End: end, client: links.NewAsking(ctx, end, "", state), underReview: n.reviewed[m.Object], absent: n.extent == Running}
		groups, members, n.Members = append(groups, g), append(members, member), append(n.Members, member)
	}
	for i, g := range groups {
		n.enroll(ctx, m, g, members[i])
	}
	if at := slices.IndexFunc(groups, func(g *strimzi.Group) bool { return g.Broker || len(m.Nodes()) == 0 }); at >= 0 {
		members[at].details().aliases = append(members[at].details().aliases, m.Object)
	}
	switch policies := m.NetworkPolicies(ctx, state); {
	case m.ambiguous, n.extent == Running && len(adopted) > 0: // unknown, or the live objects are visible
		return nil
	case n.extent != Running && n.reviewed[m.Object]:
		// The operator will update the objects that the context still shows.
		return slices.DeleteFunc(slices.Concat(m.Services(), m.BrokerServices(), policies), func(made surroundings.Object) bool { return n.reviewed[nameIn(made, "")] })
	default:
		return append(missingServices(ctx, m.Model, state), slices.DeleteFunc(policies, func(policy surroundings.Object) bool {
			_, known := state.Object(ctx, surroundings.NetworkPolicy, m.Object.Namespace, policy.Root.At("metadata", "name").Text())
			return known == surroundings.Found
		})...)
	}
}

// missingServices returns the Services of a Strimzi resource that are not visible yet.
func missingServices(ctx context.Context, m *strimzi.Model, state surroundings.Surroundings) []surroundings.Object {
	return slices.DeleteFunc(append(m.Services(), m.BrokerServices()...), func(service surroundings.Object) bool {
		_, known := state.Object(ctx, surroundings.Service, m.Object.Namespace, service.Root.At("metadata", "name").Text())
		return known == surroundings.Found
	})
}

// enroll gives a member the ports and connections of its group.
func (n *Network) enroll(ctx context.Context, m *managed, g *strimzi.Group, member *Member) {
	state := n.pipeline.surroundings
	member.details().aliases = append(member.details().aliases, g.Workload)
	if server := strimzinet.Server(ctx, m.running, g, member.End, state); server != nil {
		var running []workload.Replica
		if n.extent == Running && member.server != nil {
			running = n.sources[member.server].Replicas
		}
		server.Replicas = strimzinet.Replicas(m.running, g, running)
		n.servers, n.sources[server] = append(n.servers, server), m.request
	}
	if len(m.Nodes()) == 0 {
		member.client = strimzinet.Client(ctx, m.Model, member.End, state)
		return
	}
	// The addresses in a node's config are mostly those that it advertises, not those that it connects to.
	member.client.Dials = nil
	switch g.Component {
	case strimzi.Node, strimzi.ZooKeeper:
		member.kind = objects.NodeClient
	case strimzi.EntityOperator:
		member.kind = objects.OperatorClient
	default:
	}
	targets := m.running.Targets(g)
	member.assign(m, targets, func(component strimzi.Component) (ports []int) {
		for _, to := range targets {
			if to.Group.Component == component {
				ports = append(ports, to.Port)
			}
		}
		if component == strimzi.Node && g.Component == strimzi.Node { // all pools share a service account
			return []int{strimzi.ControlPlanePort, strimzi.ReplicationPort}
		}
		return ports
	})
}

// addOperators gives each Cluster Operator its connections to the clusters that it manages.
func (n *Network) addOperators(ctx context.Context) {
	for _, member := range n.Members {
		operator := strimzi.ReadOperator(member.In, member.Object.Namespace)
		if operator == nil || member.superseded() {
			continue
		}
		member.kind = objects.OperatorClient
		for _, m := range n.managed {
			if operator.Manages(m.Resource.Root, m.Object.Namespace) {
				m.operated = true
				member.assign(m, m.running.OperatorTargets(ctx, n.pipeline.surroundings), strimzi.OperatorPorts)
			}
		}
	}
}

// superseded reports whether the member is a scaled-down ReplicaSet that an export still lists
// after a rollout.
func (m *Member) superseded() bool {
	replicas, set := m.In.Root.At("spec", "replicas").Int()
	return m.Object.Kind == "ReplicaSet" && set && replicas == 0
}

func (m *Member) assign(of *managed, targets []strimzi.Target, ports func(strimzi.Component) []int) {
	for _, to := range targets {
		if to.Host != "" {
			m.details().links = append(m.details().links, strimziLink{Address{Host: to.Host, Port: to.Port}, of, ports(to.Group.Component)})
		}
	}
}

// linkTo returns the member's strimziLink for a connection's server and port, or nil.
func (m *Member) linkTo(c *links.Connection) *strimziLink {
	at := slices.IndexFunc(m.strimziLinks(), func(d strimziLink) bool { return c.Server != nil && d.of.Object == c.Server.Object && d.Port == c.Port })
	if at < 0 {
		return nil
	}
	return &m.strimziLinks()[at]
}

// applyStrimzi adds Strimzi-specific results to a connection: the fix for an internal connection,
// or the rejection of another client on an internal port.
func (n *Network) applyStrimzi(ctx context.Context, from *Member, c *links.Connection) {
	at := slices.IndexFunc(n.managed, func(m *managed) bool { return c.Server != nil && m.Object == c.Server.Object })
	switch d, failed := from.linkTo(c), objects.Ending(c); {
	case d != nil && failed != nil:
		c.Fix = strimzinet.Fix(ctx, d.of.Model, c, failed, d.ports, n.state)
	case at >= 0 && from.kind == objects.OtherClient && len(from.strimziLinks()) == 0 && from.client != nil:
		strimzinet.RejectForeign(n.managed[at].Model, from.client, c, failed)
	}
}

// Unoperated returns the Strimzi resources whose Cluster Operator is not among the members.
func (n *Network) Unoperated() (all []verdict.Object) {
	for _, m := range n.managed {
		if !m.operated {
			all = append(all, m.Object)
		}
	}
	return all
}
