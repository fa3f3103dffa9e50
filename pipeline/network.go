package pipeline

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Network is who speaks to whom among objects.
type Network struct {
	Members []*Member

	// judged is how many of the members are under review; the others lie around them.
	judged   int
	around   surroundings.Surroundings
	pipeline *Pipeline
	servers  []*links.Server
	// sources are the objects of the servers.
	sources map[*links.Server]Request
	users   []*objects.Granting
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
}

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
	n := &Network{pipeline: p, sources: map[*links.Server]Request{}}
	var made []surroundings.Object
	for i, request := range slices.Concat(requests, others) {
		switch surroundings.KindOf(request.Root) {
		case surroundings.ServiceEntry:
			n.entries = append(n.entries, surroundings.Object{Root: request.Root, Document: request.Document})
		case surroundings.VirtualService:
			n.routes = append(n.routes, routesOf(request))
			if i < len(requests) {
				n.led++
			}
		}
		if scaler := p.scaler(ctx, request); scaler != nil {
			n.Members = append(n.Members, scaler)
			if i < len(requests) {
				n.judged++
			}
			continue
		}
		if granting := p.Grants(ctx, request); granting != nil {
			n.users = append(n.users, granting)
		}
		server, services, err := p.server(ctx, request)
		if err != nil {
			return nil, err
		}
		if server == nil {
			continue
		}
		if extent == Running {
			server.AsItRuns()
		}
		n.servers, made = append(n.servers, server), append(made, services...)
		member := &Member{End: server.End}
		if surroundings.KindOf(request.Root) != surroundings.StrimziKafka { // which names nobody
			member.client = links.NewClient(ctx, server.End, p.catalogue.Recognise(ctx, request.Root, request.Namespace, p.surroundings), p.surroundings)
		}
		n.Members = append(n.Members, member)
		if i < len(requests) {
			n.judged++
		}
		n.sources[server] = request
	}
	n.unite()
	n.employ()
	n.around = p.surroundings
	switch extent {
	case Part:
	case Whole:
		n.around = surroundings.Whole(n.around, surroundings.Unknown)
	case Running:
		n.around = surroundings.Whole(n.around, surroundings.Absent)
	}
	n.around = surroundings.With(n.around, made...)
	return n, nil
}

// unite gives a resource of an operator's the pods that run for it: the resource knows the
// listeners better, and pods whether they have a proxy.
func (n *Network) unite() {
	for _, server := range n.servers {
		if surroundings.KindOf(server.In.Root) != surroundings.StrimziKafka {
			continue
		}
		selector := operators.Selector(server.Object.Name)
		n.servers = slices.DeleteFunc(slices.Clone(n.servers), func(other *links.Server) bool {
			runs := other != server && other.Object.Namespace == server.Object.Namespace && surroundings.HasLabels(other.Pod.At("metadata", "labels"), selector)
			if runs {
				object, in := server.Object, server.In
				*server.End = *other.End
				server.Object, server.In = object, in
			}
			return runs
		})
	}
}

// Connect follows a connection from a member to HOST:PORT, and says whom Kafka takes the client for.
func (n *Network) Connect(ctx context.Context, from *Member, host string, port int) (*Connection, error) {
	c := &Connection{Connection: n.follow(ctx, from, Address{Host: host, Port: port})}
	return c, n.introduce(ctx, from, c)
}

func (n *Network) follow(ctx context.Context, from *Member, to Address) *links.Connection {
	if beyond := links.Beyond(ctx, n.around, from.End, to.Host, to.Port, n.entries); beyond != nil {
		return beyond
	}
	return links.Judge(ctx, n.around, from.End, to.Host, to.Port, n.servers)
}

// introduce finds the principal of a client that comes through.
func (n *Network) introduce(ctx context.Context, from *Member, c *Connection) error {
	if c.Server == nil || from.client == nil || c.Answer == mesh.No {
		return nil
	}
	doors, _, err := n.pipeline.Doors(ctx, n.sources[c.Server])
	at := slices.IndexFunc(doors, func(door pods.Door) bool { return door.Port == c.Port })
	if at < 0 {
		return err
	}
	arrival := Arrive(from.client, &doors[at], n.users)
	if c.Principal = arrival.Principal; arrival.Refused {
		c.RejectAtListener(arrival.Because, arrival.Fix)
	}
	return nil
}

// Connections follows those from a member to all Services that its configuration names.
func (n *Network) Connections(ctx context.Context, from *Member) (all []*Connection, err error) {
	for _, to := range n.dialled(ctx, from) {
		one, err := n.Connect(ctx, from, to.Host, to.Port)
		if err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	return all, nil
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
