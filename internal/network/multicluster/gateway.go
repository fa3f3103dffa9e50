package multicluster

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

const (
	gatewayPortLabel = "networking.istio.io/gatewayPort"
	gatewayPort      = 15443
)

// Gateway is an east-west gateway, as istiod finds them (getGatewayDetails in its Kubernetes registry).
type Gateway struct {
	// Host is its Service, which is not set if meshNetworks only has an address.
	mesh.Host
	// Address is empty if the Service shows none.
	Address string
	Port    int
}

// String names the gateway.
func (g *Gateway) String() string {
	if g.Service.Root == nil {
		return "east-west gateway " + g.Address
	}
	return "east-west gateway " + g.Namespace + "/" + g.Name
}

// ServicePort returns the Service's entry for the gateway's port, or nil.
func (g *Gateway) ServicePort() *document.Node {
	for _, port := range g.Service.Root.At("spec", "ports").Items() {
		if number, _ := port.Get("port").Int(); int(number) == g.Port {
			return port
		}
	}
	return nil
}

// Gateways returns the gateways through which sidecars reach a network.
func (m *Mesh) Gateways(ctx context.Context, network string) []Gateway {
	return m.allGateways(ctx)[network]
}

func (m *Mesh) allGateways(ctx context.Context) map[string][]Gateway {
	if m.gateways != nil {
		return m.gateways
	}
	m.gateways = map[string][]Gateway{}
	var all []Gateway
	for _, namespace := range m.state.NamespacesWith(surroundings.Service, "") {
		services, _ := m.state.Objects(ctx, surroundings.Service, namespace)
		for _, service := range services {
			metadata := service.Root.Get("metadata")
			g := Gateway{mesh.Host{Service: service, Namespace: namespace, Name: metadata.Get("name").Text()}, addressOf(service.Root), portIn(metadata.Get("labels"))}
			if network := metadata.At("labels", NetworkLabel).Text(); network != "" && g.ServicePort() != nil {
				m.gateways[network] = append(m.gateways[network], g)
			}
			all = append(all, g)
		}
	}
	for _, network := range m.networks.Entries() {
		for _, listed := range network.Get("gateways").Items() {
			m.gateways[network.Key] = append(m.gateways[network.Key], listedGateway(listed, all))
		}
	}
	return m.gateways
}

// listedGateway finds the Service of an entry in meshNetworks.
func listedGateway(entry *document.Node, services []Gateway) Gateway {
	name, address := entry.Get("registryServiceName").Text(), entry.Get("address").Text()
	g := Gateway{Address: cmp.Or(address, name)}
	if at := slices.IndexFunc(services, func(one Gateway) bool {
		return address != "" && one.Address == address || strings.HasPrefix(name, one.Name+"."+one.Namespace+".svc.")
	}); at >= 0 {
		g = services[at]
	}
	port, _ := entry.Get("port").Int()
	g.Port = int(port)
	return g
}

func portIn(labels *document.Node) int {
	if port, err := strconv.Atoi(labels.Get(gatewayPortLabel).Text()); err == nil {
		return port
	}
	return gatewayPort
}

// addressOf returns the first address at which other networks reach a Service, or "".
func addressOf(service *document.Node) string {
	if ingress := service.At("status", "loadBalancer", "ingress").Items(); len(ingress) > 0 && service.At("spec", "type").Text() == "LoadBalancer" {
		return cmp.Or(ingress[0].Get("ip").Text(), ingress[0].Get("hostname").Text())
	}
	if addresses := service.At("spec", "externalIPs").Items(); len(addresses) > 0 {
		return addresses[0].Text()
	}
	return ""
}

// Passthrough returns a Gateway resource that gives the pods with these labels an AUTO_PASSTHROUGH
// server on the gateway's port, preferring one that covers host. target is the port on the pods.
func (m *Mesh) Passthrough(ctx context.Context, g *Gateway, labels *document.Node, target int, host string) (resource surroundings.Object, covered bool) {
	onPort := func(port *document.Node) bool {
		number, _ := port.Int()
		return int(number) == g.Port || int(number) == target
	}
	for _, namespace := range m.state.NamespacesWith(surroundings.Gateway, "") {
		gateways, _ := m.state.Objects(ctx, surroundings.Gateway, namespace)
		for _, one := range gateways {
			for _, server := range one.Root.At("spec", "servers").Items() {
				if server.At("tls", "mode").Text() != "AUTO_PASSTHROUGH" || !onPort(server.At("port", "number")) || !surroundings.HasLabels(labels, one.Root.At("spec", "selector")) {
					continue
				}
				if resource = one; slices.ContainsFunc(server.Get("hosts").Items(), func(pattern *document.Node) bool {
					return covers(pattern.Text()[strings.IndexByte(pattern.Text(), '/')+1:], host)
				}) {
					return resource, true
				}
			}
		}
	}
	// Istio deploys a Gateway API gateway itself, and infers the mode from its network label.
	managed, _ := m.state.Object(ctx, surroundings.KubernetesGateway, g.Namespace, labels.Get("gateway.networking.k8s.io/gateway-name").Text())
	own := managed.Root.At("metadata", "labels")
	for _, listener := range managed.Root.At("spec", "listeners").Items() {
		if listener.At("tls", "mode").Text() == "Passthrough" && onPort(listener.Get("port")) && own.Get(NetworkLabel) != nil && portIn(own) == g.Port {
			if resource = managed; covers(cmp.Or(listener.Get("hostname").Text(), "*"), host) {
				return resource, true
			}
		}
	}
	return resource, false
}
