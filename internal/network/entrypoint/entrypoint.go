// Package entrypoint lists the addresses at which a Service is exposed outside the cluster without an
// Istio gateway: node ports, load balancers, external IPs, and the Ingresses and Routes of Strimzi.
package entrypoint

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// Kind is how a Service is exposed, as messages name it.
type Kind string

// The kinds. The last three route TLS connections by their SNI hostname.
const (
	NodePort     Kind = "node port"
	LoadBalancer Kind = "load balancer"
	ExternalIP   Kind = "external IP"
	Ingress      Kind = "Ingress"
	Route        Kind = "Route"
	TLSRoute     Kind = "TLSRoute"
)

// Point is one way from outside the cluster to a port of a Service.
type Point struct {
	Kind Kind
	// Service is the destination, and ServicePort its port.
	Service     mesh.Host
	ServicePort int
	// Port is the one that clients connect to. It is 0 for a node port that Kubernetes assigns.
	Port int
	// Hosts lists its known addresses, and Names the DNS names that external-dns creates for it.
	Hosts, Names []string
	// Incidental is true for the node port of a load balancer, which clients do not usually use.
	Incidental bool
	// Class is the class of an Ingress, or nil.
	Class *document.Node
	// Node is the field that exposes the Service, in the object In.
	In   surroundings.Object
	Node *document.Node
	// Assumes is what a client has to meet, and Unmodeled an annotation that changes what the pods
	// receive. Both may be empty.
	Assumes, Unmodeled string
}

// OfService returns the entry points that a Service declares.
func OfService(service mesh.Host) (all []*Point) {
	root := service.Service.Root
	spec := root.Get("spec")
	for _, port := range spec.Get("ports").Items() {
		if cmp.Or(port.Get("protocol").Text(), "TCP") == "TCP" {
			point := Point{Service: service, ServicePort: number(port.Get("port")), In: service.Service, Node: port}
			all = append(all, exposed{
				serviceType: spec.Get("type").Text(), own: spec, shared: spec, nodePort: port.Get("nodePort"),
				annotations: root.At("metadata", "annotations"), assigned: root.At("status", "loadBalancer", "ingress"),
			}.points(point)...)
		}
	}
	return all
}

// exposed holds the fields that expose one port. Strimzi's listeners use the names of a Service's spec.
type exposed struct {
	serviceType string
	// own has loadBalancerIP and externalIPs, and shared the other fields.
	own, shared                     *document.Node
	nodePort, annotations, assigned *document.Node
}

// addressAnnotations request an address from MetalLB, Cilium, kube-vip and Azure.
var addressAnnotations = []string{
	"metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs", "lbipam.cilium.io/ips", "io.cilium/lb-ipam-ips",
	"kube-vip.io/loadbalancerIPs", "service.beta.kubernetes.io/azure-load-balancer-ipv4",
}

func (e exposed) points(base Point) (all []*Point) {
	base.Names = split(e.annotations.Get("external-dns.alpha.kubernetes.io/hostname"))
	if e.serviceType == "LoadBalancer" {
		all = append(all, e.loadBalancer(base))
	}
	if e.serviceType == "NodePort" || e.serviceType == "LoadBalancer" && (e.nodePort != nil || e.shared.Get("allocateLoadBalancerNodePorts").Text() != "false") {
		point := base
		point.Kind, point.Port, point.Incidental = NodePort, number(e.nodePort), e.serviceType != "NodePort"
		if e.shared.Get("externalTrafficPolicy").Text() == "Local" {
			point.Assumes = "the client connects to a node that runs the broker, as externalTrafficPolicy Local requires"
		}
		all = append(all, &point)
	}
	if addresses := split(e.own.Get("externalIPs").Items()...); len(addresses) > 0 {
		base.Kind, base.Port, base.Hosts = ExternalIP, base.ServicePort, addresses
		all = append(all, &base)
	}
	return all
}

func (e exposed) loadBalancer(point Point) *Point {
	point.Kind, point.Port = LoadBalancer, point.ServicePort
	for _, address := range e.assigned.Items() {
		point.Hosts = append(point.Hosts, split(address.Get("hostname"), address.Get("ip"))...)
	}
	point.Hosts = append(point.Hosts, split(e.own.Get("loadBalancerIP"))...)
	for _, annotation := range e.annotations.Entries() {
		switch key := annotation.Key; {
		case slices.Contains(addressAnnotations, key):
			point.Hosts = append(point.Hosts, split(annotation)...)
		case annotation.Text() == "" || annotation.Text() == "false":
		case strings.Contains(key, "proxy-protocol"), strings.Contains(key, "proxyprotocol"), strings.HasSuffix(key, "-ssl-cert"):
			point.Unmodeled = key
		}
	}
	if len(e.shared.Get("loadBalancerSourceRanges").Items()) > 0 {
		point.Assumes = "the client's address is in loadBalancerSourceRanges"
	}
	return &point
}

func number(node *document.Node) int {
	value, _ := node.Int()
	return int(value)
}

// split returns the items of comma-separated lists of hosts.
func split(lists ...*document.Node) (hosts []string) {
	for _, list := range lists {
		for _, host := range strings.FieldsFunc(list.Text(), func(r rune) bool { return r == ',' || r == ' ' }) {
			hosts = append(hosts, strings.TrimSuffix(host, "."))
		}
	}
	return hosts
}

// RoutesByName reports whether a proxy in the cluster selects the Service by the client's SNI hostname.
func (p *Point) RoutesByName() bool {
	return p.Kind == Ingress || p.Kind == Route || p.Kind == TLSRoute
}

// Has reports whether a host is known to be an address of the entry point.
func (p *Point) Has(host string) bool {
	return slices.ContainsFunc(slices.Concat(p.Hosts, p.Names), func(own string) bool { return SameHost(own, host) })
}

// MayHave reports whether a host can be an address of the entry point. Any DNS name can resolve to a node
// or a load balancer.
func (p *Point) MayHave(host string) bool {
	switch {
	case p.Has(host), p.Kind == NodePort:
		return true
	case p.RoutesByName():
		return len(p.Hosts) == 0 && !topology.IsIP(host)
	default:
		return !topology.IsIP(host) || !slices.ContainsFunc(p.Hosts, topology.IsIP)
	}
}

// MayListenOn reports whether a port is the entry point's, or can be assigned to it.
func (p *Point) MayListenOn(port int) bool {
	return p.Port == port || p.Port == 0 && IsNodePort(port)
}

// IsNodePort reports whether a port is in Kubernetes' default range for node ports.
func IsNodePort(port int) bool { return port >= 30000 && port <= 32767 }

// SameHost compares two hosts as DNS does.
func SameHost(a, b string) bool {
	return strings.EqualFold(strings.TrimSuffix(a, "."), strings.TrimSuffix(b, "."))
}

// String names the entry point for messages.
func (p *Point) String() string {
	switch {
	case p.RoutesByName():
		return "the " + string(p.Kind) + " for Service " + p.Service.Name
	case p.Kind == NodePort && p.Port != 0:
		return "node port " + strconv.Itoa(p.Port) + " of Service " + p.Service.Name
	default:
		return "the " + string(p.Kind) + " of Service " + p.Service.Name
	}
}

// Address returns the host and port that clients use, with placeholders for what the cluster assigns.
func (p *Point) Address() (host, port string) {
	host, port = map[Kind]string{NodePort: "NODE-IP", LoadBalancer: "LOAD-BALANCER"}[p.Kind], strconv.Itoa(p.Port)
	if known := slices.Concat(p.Names, p.Hosts); len(known) > 0 {
		host = known[0]
	}
	if p.Port == 0 {
		port = "NODE-PORT"
	}
	return cmp.Or(host, "ROUTE-HOST"), port
}
