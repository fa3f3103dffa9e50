// Package strimzinet turns the model of a Strimzi resource into the clients and servers of package
// links, and suggests fixes for Strimzi's internal connections.
package strimzinet

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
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
	if server.Broker = g.Broker; g.Broker {
		server.Cluster = m.Object.String()
	}
	for _, port := range ports {
		listening := links.ListeningPort{Number: port.Number, Name: port.Listener, TLS: mesh.AnswerOf(port.TLS), Reserved: port.Declared == nil}
		if g.Component == strimzi.ZooKeeper {
			listening.Protocol = links.ZooKeeper
		}
		if l := port.Declared; l != nil {
			setSecurity(&listening, new(strimzi.ReadListener(m.Resource.Root, l.Node)))
			// A running pod is checked, but a manifest may show it before the webhook has added the label.
			listening.Labeled = g.Source.Document != nil || g.Pod.At("metadata", "labels", identity.Label(l.Port)).Text() == identity.LabelValue
			listening.Advertised, listening.AdvertisedAt = m.Advertised(g, *l), script.At(l.Node)
			listening.Inside = l.InCluster() && len(l.AdvertisedHosts()) == 0
		} else {
			listening.Inside = true
			if g.Component == strimzi.Node {
				listening.TLS = m.Internal.TLS
			}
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

// Replicas returns the pods of a group of nodes or ZooKeeper servers, or nil if their IDs are
// unknown. running holds them if they are running.
func Replicas(m *strimzi.Model, g *strimzi.Group, running []workload.Replica) (all []links.Replica) {
	if running == nil && !g.Assumed {
		running = m.Replicas(g)
	}
	for _, pod := range running {
		one := links.Replica{Replica: pod, Advertised: map[int]string{}}
		if one.Hostname == "" {
			one.Hostname, one.Subdomain = pod.Name, m.Subdomain(g)
		}
		for _, port := range m.Ports(g) {
			listener := strimzi.Listener{Type: "internal", Port: port.Number}
			if port.Declared != nil {
				listener = *port.Declared
			}
			one.Advertised[port.Number] = m.AdvertisedBy(g, listener, strimzi.NodeID(pod.Name))
		}
		all = append(all, one)
	}
	return all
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
	for _, config := range strimzi.ConnectorConfigs(m.Resource.Root) {
		client.ReadProperties(ctx, m.Resource, config, state)
	}
	for _, upstream := range upstreams {
		security := strimzi.SecurityOf(upstream.Node.Get("authentication"))
		usage := links.Usage{Protocol: links.Kafka, Security: links.Security{
			TLS: mesh.AnswerOf(upstream.Node.Get("tls") != nil), SASL: security.SASL, Certificate: security.Certificate, Mechanism: security.Mechanisms,
			In: m.Resource, At: script.At(cmp.Or(upstream.Node.Get("authentication"), upstream.Node.Get("tls"), upstream.Node.Get("bootstrapServers"))),
		}}
		for _, address := range links.NewAsking(ctx, end, upstream.Bootstrap, state).Dials {
			client.SetUsage(address, usage)
		}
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

// setSecurity copies what a listener requires of its clients.
func setSecurity(port *links.ListeningPort, listener *broker.Listener) {
	port.MeshIdentity, port.Mechanisms = listener.MeshIdentity, listener.Mechanisms
	port.SASL, port.Certificate = listener.Requires()
}
