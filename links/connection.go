package links

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Server is a workload that accepts connections.
type Server struct {
	*End
	// Ports lists its known listening ports. Complete is true if there are no others.
	Ports    []ListeningPort
	Complete bool
	// Config is the object that declares the listeners, if that is not In.
	Config surroundings.Object
	// HasPod reports whether a pod of that name belongs to the server; nil if its pod names are not
	// modeled.
	HasPod func(name string) bool
	// Unknown explains why connections to the server cannot be evaluated; empty if they can.
	Unknown string
}

// config returns the object that declares the listeners.
func (s *Server) config() surroundings.Object {
	if s.Config.Root != nil {
		return s.Config
	}
	return s.In
}

// ListeningPort is a port on which a process listens.
type ListeningPort struct {
	Number int
	// Name is the Kafka listener name, or empty for other ports.
	Name string
	// TLS is whether the process itself terminates TLS on this port.
	TLS mesh.Answer
	// Advertised is the HOST:PORT from advertised.listeners, or empty if it is unknown.
	Advertised string
	// AdvertisedAt is the position of that value. Inside is true if the listener advertises
	// in-cluster pod names, even if they are unknown.
	AdvertisedAt script.Place
	Inside       bool
	// Missed is true if the process binds to an address that the proxy does not forward to.
	Missed bool
}

// Hop is one step of a connection.
type Hop struct {
	// Name identifies the step: name, port, TLS, policy, listener or address.
	Name string
	// Answer is empty for a step that is not reached.
	Answer  mesh.Answer
	Code    verdict.Code
	Message string
	// Node is the deciding field in the object In, if any. At is a more precise position, if its
	// Node is set.
	In   surroundings.Object
	Node *document.Node
	At   script.Place
}

// Place returns the most precise known position of the deciding field.
func (h *Hop) Place() script.Place {
	if h.At.Node != nil {
		return h.At
	}
	return script.At(cmp.Or(h.Node, h.In.Root))
}

// Connection is the result of tracing a connection from a client to an address.
type Connection struct {
	From   *End
	To     string
	Answer mesh.Answer
	// Because is a clause that explains a failure or an unknown result. It is empty on success.
	Because string
	Hops    []Hop
	// Fix suggests a remedy. It is empty if none is needed, or if the remedy requires a decision.
	Fix string
	// Unruled lists the Services that each need a DestinationRule with tls.mode DISABLE: their pods
	// have no sidecar, and a wildcard rule makes clients send mTLS.
	Unruled []mesh.Host
	// Server is the first workload behind the address, and Port is the port on its pods.
	Server *Server
	Port   int
	// Next is the client's follow-up connection to the advertised address, or nil if that is
	// unknown.
	Next *Connection
	// Brokers holds the follow-up connection to each broker whose advertised address was traced.
	Brokers []*Connection
	// Usage is what the client's config says about the address.
	Usage Usage
	// path is the ingress path of an external client, or nil for a client in the cluster.
	path *IngressPath
	// isFollowUp is true for a Next connection, which has no follow-up itself.
	isFollowUp bool
}

// steps returns the names of all hops in order.
func (c *Connection) steps() []string {
	all := []string{"gateway", "route", "name", "port", "TLS", "policy", "listener", "address"}
	if c.path == nil {
		return all[2:]
	}
	return all
}

// Judge traces a connection from a client to host and port, with host as the client writes it.
// servers lists the workloads that may be behind the address.
func Judge(ctx context.Context, state surroundings.Surroundings, from *End, host string, port int, servers []*Server) *Connection {
	c := &Connection{From: from, To: net.JoinHostPort(host, strconv.Itoa(port))}
	c.follow(ctx, state, host, port, servers)
	c.conclude()
	return c
}

// conclude sets the overall answer and appends the hops that were not reached.
func (c *Connection) conclude() {
	c.Answer = mesh.Yes
	for _, hop := range c.Hops {
		if Compare(hop.Answer, c.Answer) < 0 {
			c.Answer = hop.Answer
			if hop.Answer == mesh.Unknown {
				c.Because = cmp.Or(c.Because, hop.Message)
			}
		}
	}
	for _, name := range c.steps()[len(c.Hops):] {
		c.Hops = append(c.Hops, Hop{Name: name, Message: "not reached"})
	}
}

// RejectAtListener records that the broker rejects a connection which the mesh delivers.
func (c *Connection) RejectAtListener(because, fix string) {
	c.Overrule(because, fix, Hop{Answer: mesh.No, Code: verdict.LinkIdentityRejected, Message: "mesh identity rejects the client", In: c.Server.config(), Node: c.Server.config().Root})
}

// Overrule replaces the listener's hop with one that is no or unknown.
func (c *Connection) Overrule(because, fix string, hop Hop) {
	c.Hops, c.Next = c.Hops[:slices.Index(c.steps(), "listener")], nil
	c.Because, c.Fix = because, fix
	c.add(hop)
	c.conclude()
	c.Answer = hop.Answer
}

// add appends a hop and reports whether the connection continues past it.
func (c *Connection) add(hop Hop) bool {
	hop.Name = c.steps()[len(c.Hops)]
	c.Hops = append(c.Hops, hop)
	return hop.Answer != mesh.No
}

// fail appends the hop at which the connection fails, with the reason and fix.
func (c *Connection) fail(because, fix string, hop Hop) {
	hop.Answer, c.Because, c.Fix = mesh.No, because, fix
	c.add(hop)
}

func (c *Connection) follow(ctx context.Context, state surroundings.Surroundings, host string, port int, servers []*Server) {
	found, known := mesh.ResolveHost(ctx, state, host, c.From.Object.Namespace)
	switch known {
	case surroundings.Absent:
		c.fail(fmt.Sprintf("%[2]s does not resolve to a Service from namespace %[1]s", c.From.Object.Namespace, host),
			"use the SERVICE.NAMESPACE name of an existing Service", Hop{Code: verdict.LinkNoService, Message: host})
		return
	case surroundings.Unknown:
		c.add(Hop{Answer: mesh.Unknown, Message: host + " may be a Service, but its manifest was not provided"})
		return
	case surroundings.Found:
	}
	all := selected(found.Service, servers)
	behind := reached(found, port, all)
	name := resolved(found, all, behind)
	c.add(name)
	if len(behind) > 0 {
		c.Server = behind[0]
	}
	target, ok := c.port(found, port, all, behind)
	if !ok || name.Answer != mesh.Yes {
		return
	}
	c.Port = target.Number
	sent, ok := c.transport(ctx, state, target, behind)
	if !ok || !c.policy(ctx, state, sent, target, behind) {
		return
	}
	listening := c.listener(target, behind)
	switch {
	case listening == nil:
	case c.path == nil:
		c.address(ctx, state, listening, servers)
	case c.checkGatewayTLS(sent, listening) && c.checkSingleRoute(ctx, state):
		c.externalAddress(ctx, state, listening)
	}
}

// port resolves the Service port to the target port on the pods.
func (c *Connection) port(found mesh.Host, port int, all, behind []*Server) (*Target, bool) {
	target := &Target{Service: found, Port: port, Number: port}
	for _, server := range all {
		target.Pods = append(target.Pods, server.End)
	}
	ports := found.Service.Root.At("spec", "ports").Items()
	at := slices.IndexFunc(ports, func(each *document.Node) bool { number, _ := each.Get("port").Int(); return int(number) == port })
	switch {
	case at < 0 && c.From.dialsPods(found.Service):
		return target, c.add(Hop{Answer: mesh.Yes, Message: fmt.Sprintf("the client connects directly to port %d of the pods", port)})
	case at < 0:
		c.fail(fmt.Sprintf("Service %s has no port %d", found.Name, port), fmt.Sprintf("use a port of Service %s, or add port %d to it", found.Name, port), Hop{
			Code: verdict.LinkNoPort, Message: "its ports are " + joinFunc(ports, func(each *document.Node) string { return each.Get("port").Value }),
			In: found.Service, Node: found.Service.Root.At("spec", "ports"),
		})
		return target, false
	}
	target.servicePort = ports[at]
	if !c.From.dialsPods(found.Service) && len(behind) > 0 {
		target.Number = workload.TargetPort(behind[0].Pod, ports[at])
	}
	protocol, _ := mesh.ProtocolOf(ports[at])
	passes := c.From.Proxy.Answer == mesh.Yes && !c.From.gateway || slices.ContainsFunc(behind, func(server *Server) bool { return server.Proxy.Answer == mesh.Yes })
	if mesh.KindOfProtocol(protocol) == "http" && passes && slices.ContainsFunc(behind, func(server *Server) bool { return server.SpeaksKafka(target.Number) }) {
		c.fail(fmt.Sprintf("Istio treats port %d of Service %s as %s", port, found.Name, protocol), fmt.Sprintf("set appProtocol: tcp for port %d of Service %s", port, found.Name),
			Hop{Code: verdict.LinkHTTP, Message: cmp.Or(ports[at].Get("appProtocol").Text(), ports[at].Get("name").Text()), In: found.Service, Node: ports[at]})
		return target, false
	}
	message := strconv.Itoa(port)
	if target.Number != port {
		message += fmt.Sprintf(" maps to target port %d", target.Number)
	}
	return target, c.add(Hop{Answer: mesh.Yes, Message: message, In: found.Service, Node: ports[at]})
}

// joinFunc formats each item and joins the results with commas.
func joinFunc[T any](items []T, format func(T) string) string {
	all := make([]string, len(items))
	for i, item := range items {
		all[i] = format(item)
	}
	return strings.Join(all, ", ")
}

// SpeaksKafka reports whether a port is a Kafka listener.
func (s *Server) SpeaksKafka(number int) bool {
	listening := s.on(number)
	return listening != nil && listening.Name != ""
}

// on returns the port with that number, or nil.
func (s *Server) on(number int) *ListeningPort {
	i := slices.IndexFunc(s.Ports, func(port ListeningPort) bool { return port.Number == number })
	if i < 0 {
		return nil
	}
	return &s.Ports[i]
}
