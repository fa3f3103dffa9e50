// Package strimzinet turns the model of a Strimzi resource into the clients and servers of package
// links, and suggests fixes for Strimzi's internal connections.
package strimzinet

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// End returns the pods of a group as one end of a connection. Pods of Connect, MirrorMaker 2 and the
// bridge are named after their resource, and the others after their workload.
func End(ctx context.Context, m *strimzi.Model, g *strimzi.Group, state surroundings.Surroundings) *links.End {
	end := links.NewEnd(ctx, surroundings.Object{Root: g.Pod}, m.Object.Namespace, state)
	end.Object, end.In = g.Workload, g.Source
	if len(m.Nodes()) == 0 {
		end.Object = m.Object
	}
	if end.Proxy.Node == nil || end.Proxy.Node.Parent() == nil {
		end.Proxy.Node = g.Source.Root // the model's own nodes have no position
	}
	return end
}

// Server returns a group of nodes or ZooKeeper servers as a server, or nil for another group. pods is
// the group's end. Reports name the server after the Kafka resource.
func Server(ctx context.Context, m *strimzi.Model, g *strimzi.Group, pods *links.End, state surroundings.Surroundings) *links.Server {
	ports := m.Ports(g)
	if len(ports) == 0 {
		return nil
	}
	end := *pods
	if end.Object = m.Object; g.Pool != "" || g.Component != strimzi.Node {
		end.Called = g.Workload.Name
	}
	server := &links.Server{End: &end, Complete: true, Config: m.Resource, HasPod: func(name string) bool { return m.HasPod(g, name) }}
	for _, port := range ports {
		listening := links.ListeningPort{Number: port.Number, Name: port.Listener, TLS: mesh.No}
		if port.TLS {
			listening.TLS = mesh.Yes
		}
		if l := port.Declared; l != nil {
			listening.Advertised, listening.AdvertisedAt = m.Advertised(g, *l), script.At(l.Node)
			listening.Inside = l.InCluster() && len(l.AdvertisedHosts()) == 0
		}
		server.Ports = append(server.Ports, listening)
	}
	for _, kind := range []surroundings.Kind{surroundings.PeerAuthentication, surroundings.AuthorizationPolicy} {
		if policy := m.SelectedByPool(ctx, state, kind); g.Assumed && policy.Root != nil {
			server.Unknown = fmt.Sprintf("%s %s selects pods by node pool, and not all KafkaNodePools of %s are visible; add them with --context-file",
				kind.Name, workload.Identify(policy.Root).Name, m.Object.Name)
		}
	}
	return server
}

// Client returns Connect, MirrorMaker 2 or the bridge as a client of the clusters that its resource names.
func Client(ctx context.Context, m *strimzi.Model, end *links.End, state surroundings.Surroundings) *links.Client {
	upstreams := strimzi.Upstreams(m.Resource.Root)
	servers := make([]string, len(upstreams))
	for i, upstream := range upstreams {
		servers[i] = upstream.Bootstrap
	}
	client := links.NewAsking(ctx, end, strings.Join(servers, ","), state)
	client.Secrets = map[string]bool{}
	for _, upstream := range upstreams {
		if upstream.User != "" {
			client.Logins = append(client.Logins, upstream.User)
		}
		if upstream.Secret != "" {
			client.Secrets[upstream.Secret] = true
		}
	}
	return client
}

// Addresses returns the addresses of the targets that have one.
func Addresses(targets []strimzi.Target) (all []links.Address) {
	for _, to := range targets {
		if to.Host != "" {
			all = append(all, links.Address{Host: to.Host, Port: to.Port})
		}
	}
	return all
}

// Dialling returns a client that connects to the targets.
func Dialling(ctx context.Context, end *links.End, targets []strimzi.Target, state surroundings.Surroundings) *links.Client {
	var addresses []string
	for _, to := range Addresses(targets) {
		addresses = append(addresses, net.JoinHostPort(to.Host, strconv.Itoa(to.Port)))
	}
	return links.NewAsking(ctx, end, strings.Join(addresses, ","), state)
}
