package pipeline

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Network is the graph of clients and servers in a set of objects.
type Network struct {
	Members []*Member

	// reviewed marks the objects under review. The others are only context.
	reviewed map[verdict.Object]bool
	extent   Extent
	managed  []*managed
	state    surroundings.Surroundings
	pipeline *Pipeline
	servers  []*links.Server
	// sources maps each server to the object it came from.
	sources map[*links.Server]Request
	users   []*objects.ACLSource
	// routes lists the VirtualServices. The first reviewedRoutes of them are under review.
	routes         []links.Routes
	reviewedRoutes int
	// entries lists the ServiceEntries.
	entries []surroundings.Object
}

// Member is a workload in a Network.
type Member struct {
	*links.End
	client *Client
	// scales is the KEDA resource on whose behalf KEDA's operator connects, or the zero Object.
	scales verdict.Object
	// underReview is false for context. absent is true for pods that an operator has not created
	// yet.
	underReview, absent bool
	// kind is its role in Strimzi's connections.
	kind objects.ClientKind
	// strimzi is a pointer, so that Member stays comparable. It is nil until a list is added to.
	strimzi *strimziDetails
}

// strimziDetails holds what Strimzi resources add to a Member.
type strimziDetails struct {
	// aliases are the member's other names.
	aliases []verdict.Object
	// links are the connections that it makes for Strimzi resources.
	links []strimziLink
}

// details returns the member's Strimzi details for modification.
func (m *Member) details() *strimziDetails {
	if m.strimzi == nil {
		m.strimzi = &strimziDetails{}
	}
	return m.strimzi
}

func (m *Member) strimziLinks() []strimziLink {
	if m.strimzi == nil {
		return nil
	}
	return m.strimzi.links
}

// Names returns all objects by which a user may refer to the member.
func (m *Member) Names() []verdict.Object {
	names := []verdict.Object{m.Named()}
	if m.strimzi != nil {
		names = append(names, m.strimzi.aliases...)
	}
	return names
}

// Named returns the member's primary name: the KEDA resource for a scaler, otherwise the workload.
func (m *Member) Named() verdict.Object {
	if m.scales.Kind != "" {
		return m.scales
	}
	return m.Object
}

// Connection is a traced connection with the client's Kafka principal.
type Connection struct {
	*links.Connection
	// Principal is the client's Kafka principal, or empty if it is unknown.
	Principal string
	// Rule is the rule that reports a failure of one of Strimzi's internal connections; empty for
	// other connections.
	Rule string
}

// Extent is how completely a set of objects describes the mesh.
type Extent uint8

// The values of Extent.
const (
	// Part means that other policies may exist, so only the visible ones are certain.
	Part Extent = iota
	// Whole means that no other policies exist. Services may still be missing.
	Whole
	// Running means that the objects are all the live pods and resources of a cluster.
	Running
)

// Network builds the graph of clients and servers. requests are the objects under review, and
// others are their context.
func (p *Pipeline) Network(ctx context.Context, requests, others []Request, extent Extent) (*Network, error) {
	n := &Network{pipeline: p, extent: extent, sources: map[*links.Server]Request{}, reviewed: map[verdict.Object]bool{}}
	for i, request := range slices.Concat(requests, others) {
		if err := n.add(ctx, request, i < len(requests)); err != nil {
			return nil, err
		}
	}
	var made []surroundings.Object
	for _, m := range n.managed {
		made = append(made, n.addManaged(ctx, m)...)
	}
	n.addOperators(ctx)
	n.bindScalers()
	n.state = p.surroundings
	switch extent {
	case Part:
	case Whole:
		n.state = surroundings.Whole(n.state, surroundings.Unknown)
	case Running:
		n.state = surroundings.Whole(n.state, surroundings.Absent)
	}
	n.state = surroundings.Replacing(n.state, made...)
	return n, nil
}

// add adds one object to the network.
func (n *Network) add(ctx context.Context, request Request, underReview bool) error {
	p, object := n.pipeline, surroundings.Object{Root: request.Root, Document: request.Document}
	if underReview {
		n.reviewed[nameIn(object, request.Namespace)] = true
	}
	switch surroundings.KindOf(request.Root) {
	case surroundings.ServiceEntry:
		n.entries = append(n.entries, object)
	case surroundings.VirtualService:
		if n.routes = append(n.routes, routesOf(request)); underReview {
			n.reviewedRoutes++
		}
	}
	if scaler := p.scaler(ctx, request); scaler != nil {
		scaler.underReview, n.Members = underReview, append(n.Members, scaler)
		return nil
	}
	if source := p.Grants(ctx, request); source != nil {
		n.users = append(n.users, source)
	}
	if m := strimzi.Describe(ctx, object, request.Namespace, p.surroundings); m != nil {
		n.addModel(m, request, underReview)
		return nil
	}
	server, err := p.server(ctx, request)
	if server == nil || err != nil {
		return err
	}
	if n.extent == Running {
		server.AsItRuns()
	}
	client := links.NewClient(ctx, server.End, p.catalogue.Recognise(ctx, request.Root, request.Namespace, p.surroundings), p.surroundings)
	n.servers, n.sources[server] = append(n.servers, server), request
	n.Members = append(n.Members, &Member{End: server.End, client: client, underReview: underReview})
	return nil
}

// nameIn identifies an object, defaulting its namespace to the given one.
func nameIn(object surroundings.Object, namespace string) verdict.Object {
	name := workload.Identify(object.Root)
	name.Namespace = cmp.Or(name.Namespace, namespace)
	return name
}

// Connect traces a connection from a member to host and port, and determines the client's
// principal.
func (n *Network) Connect(ctx context.Context, from *Member, host string, port int) (*Connection, error) {
	c := &Connection{Connection: n.follow(ctx, from, Address{Host: host, Port: port})}
	if from.linkTo(c.Connection) != nil {
		c.Rule = from.kind.Rule()
	}
	return c, n.authenticate(ctx, from, c)
}

func (n *Network) follow(ctx context.Context, from *Member, to Address) *links.Connection {
	if beyond := links.Beyond(ctx, n.state, from.End, to.Host, to.Port, n.entries); beyond != nil {
		return beyond
	}
	c := links.Judge(ctx, n.state, from.End, to.Host, to.Port, n.servers)
	n.applyStrimzi(ctx, from, c)
	return c
}

// authenticate sets the principal of a client that reaches the listener, or fails the connection if
// the broker rejects it.
func (n *Network) authenticate(ctx context.Context, from *Member, c *Connection) error {
	if c.Server == nil || from.client == nil || c.Answer == mesh.No {
		return nil
	}
	listeners, _, err := n.pipeline.Doors(ctx, n.sources[c.Server])
	at := slices.IndexFunc(listeners, func(listener pods.ClientListener) bool { return listener.Port == c.Port })
	if at < 0 {
		return err
	}
	clientIdentity := Arrive(from.client, &listeners[at], n.users)
	if c.Principal = clientIdentity.Principal; clientIdentity.Refused {
		c.RejectAtListener(clientIdentity.Because, clientIdentity.Fix)
	}
	return nil
}

// Connections traces a member's connections to all Services in its configuration, and those that it
// makes for Strimzi resources.
func (n *Network) Connections(ctx context.Context, from *Member) (all []*Connection, err error) {
	for _, to := range n.targets(ctx, from) {
		one, err := n.Connect(ctx, from, to.Host, to.Port)
		if err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	return all, nil
}

// targets returns the addresses that a member connects to. Strimzi's internal connections are
// omitted if both sides are only context.
func (n *Network) targets(ctx context.Context, from *Member) []Address {
	if from.absent {
		return nil
	}
	all := n.configuredAddresses(ctx, from)
	for i := range from.strimziLinks() {
		if d := &from.strimziLinks()[i]; from.underReview || n.reviewed[d.of.Object] {
			all = append(all, d.Address)
		}
	}
	return all
}

// configuredAddresses returns the Service addresses in a member's configuration, once per Service
// and port.
func (n *Network) configuredAddresses(ctx context.Context, from *Member) (all []Address) {
	if from.client == nil {
		return nil
	}
	type target struct {
		namespace, service string
		port               int
	}
	seen := map[target]bool{}
	for _, address := range from.client.Dials {
		host, known := mesh.ResolveHost(ctx, n.state, address.Host, from.Object.Namespace)
		to := target{host.Namespace, host.Name, address.Port}
		if known != surroundings.Found || seen[to] {
			continue
		}
		seen[to] = true
		all = append(all, address)
	}
	return all
}
