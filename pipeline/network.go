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

// Network is who speaks to whom among objects.
type Network struct {
	Members []*Member

	// reviewed are the objects under review; the others lie around them.
	reviewed map[verdict.Object]bool
	extent   Extent
	managed  []*managed
	around   surroundings.Surroundings
	pipeline *Pipeline
	servers  []*links.Server
	// sources are the objects of the servers.
	sources map[*links.Server]Request
	users   []*objects.ACLSource
	// routes are the VirtualServices, of which the first, led of them, are under review.
	routes []links.Routes
	led    int
	// entries are the ServiceEntry resources.
	entries []surroundings.Object
}

// Member is a workload of a network.
type Member struct {
	*links.End
	client *Client
	// scales is the resource for which it is KEDA's operator that dials; empty for all others.
	scales verdict.Object
	// judged is true if it is under review. absent is true for pods that an operator has not created yet.
	judged, absent bool
	// aliases are its other names, duties its connections for Strimzi resources, and kind its part in them.
	aliases []verdict.Object
	duties  []duty
	kind    objects.ClientKind
}

// Names are all objects by which a user may refer to the member.
func (m *Member) Names() []verdict.Object { return append([]verdict.Object{m.Named()}, m.aliases...) }

// Named is the object by which somebody knows it.
func (m *Member) Named() verdict.Object {
	if m.scales.Kind != "" {
		return m.scales
	}
	return m.Object
}

// Connection is one between members.
type Connection struct {
	*links.Connection
	// Principal is whom Kafka takes the client for; empty where that is not known.
	Principal string
	// Rule is the rule that reports the connection if it is one of Strimzi's own and fails; empty for others.
	Rule string
}

// Extent is how much of a mesh objects show.
type Extent uint8

// The extents.
const (
	// Part: there may be other policies, so that only what is written is certain.
	Part Extent = iota
	// Whole: there are no other policies; Services may be missing.
	Whole
	// Running: these are all pods and resources of a cluster, as they are.
	Running
)

// Network reads who is among objects and whom they dial. others are objects that lie around those
// under review.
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
	n.employ()
	n.around = p.surroundings
	switch extent {
	case Part:
	case Whole:
		n.around = surroundings.Whole(n.around, surroundings.Unknown)
	case Running:
		n.around = surroundings.Whole(n.around, surroundings.Absent)
	}
	n.around = surroundings.Replacing(n.around, made...)
	return n, nil
}

// add reads one object. judged says that it is under review.
func (n *Network) add(ctx context.Context, request Request, judged bool) error {
	p, object := n.pipeline, surroundings.Object{Root: request.Root, Document: request.Document}
	if judged {
		n.reviewed[nameIn(object, request.Namespace)] = true
	}
	switch surroundings.KindOf(request.Root) {
	case surroundings.ServiceEntry:
		n.entries = append(n.entries, object)
	case surroundings.VirtualService:
		if n.routes = append(n.routes, routesOf(request)); judged {
			n.led++
		}
	}
	if scaler := p.scaler(ctx, request); scaler != nil {
		scaler.judged, n.Members = judged, append(n.Members, scaler)
		return nil
	}
	if granting := p.Grants(ctx, request); granting != nil {
		n.users = append(n.users, granting)
	}
	if m := strimzi.Describe(ctx, object, request.Namespace, p.surroundings); m != nil {
		n.addModel(m, request, judged)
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
	n.Members = append(n.Members, &Member{End: server.End, client: client, judged: judged})
	return nil
}

// nameIn names an object with the namespace that it will be in.
func nameIn(object surroundings.Object, namespace string) verdict.Object {
	name := workload.Identify(object.Root)
	name.Namespace = cmp.Or(name.Namespace, namespace)
	return name
}

// Connect follows a connection from a member to HOST:PORT, and says whom Kafka takes the client for.
func (n *Network) Connect(ctx context.Context, from *Member, host string, port int) (*Connection, error) {
	c := &Connection{Connection: n.follow(ctx, from, Address{Host: host, Port: port})}
	if from.dutyTo(c.Connection) != nil {
		c.Rule = from.kind.Rule()
	}
	return c, n.introduce(ctx, from, c)
}

func (n *Network) follow(ctx context.Context, from *Member, to Address) *links.Connection {
	if beyond := links.Beyond(ctx, n.around, from.End, to.Host, to.Port, n.entries); beyond != nil {
		return beyond
	}
	c := links.Judge(ctx, n.around, from.End, to.Host, to.Port, n.servers)
	n.applyStrimzi(ctx, from, c)
	return c
}

// introduce finds the principal of a client that comes through.
func (n *Network) introduce(ctx context.Context, from *Member, c *Connection) error {
	if c.Server == nil || from.client == nil || c.Answer == mesh.No {
		return nil
	}
	doors, _, err := n.pipeline.Doors(ctx, n.sources[c.Server])
	at := slices.IndexFunc(doors, func(door pods.ClientListener) bool { return door.Port == c.Port })
	if at < 0 {
		return err
	}
	arrival := Arrive(from.client, &doors[at], n.users)
	if c.Principal = arrival.Principal; arrival.Refused {
		c.RejectAtListener(arrival.Because, arrival.Fix)
	}
	return nil
}

// Connections follows those from a member to all Services that its configuration names, and those
// that it makes for Strimzi resources.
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

// targets are the addresses of a member's connections. Strimzi's own are left out if both sides are only context.
func (n *Network) targets(ctx context.Context, from *Member) []Address {
	if from.absent {
		return nil
	}
	all := n.dialled(ctx, from)
	for i := range from.duties {
		if d := &from.duties[i]; from.judged || n.reviewed[d.of.Object] {
			all = append(all, d.Address)
		}
	}
	return all
}

// dialled are the addresses of Services that the configuration of a member names, each Service and
// port once.
func (n *Network) dialled(ctx context.Context, from *Member) (all []Address) {
	if from.client == nil {
		return nil
	}
	type target struct {
		namespace, service string
		port               int
	}
	seen := map[target]bool{}
	for _, address := range from.client.Dials {
		host, known := mesh.ResolveHost(ctx, n.around, address.Host, from.Object.Namespace)
		to := target{host.Namespace, host.Name, address.Port}
		if known != surroundings.Found || seen[to] {
			continue
		}
		seen[to] = true
		all = append(all, address)
	}
	return all
}
