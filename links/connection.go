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

// Server is a workload that others dial.
type Server struct {
	*End
	// Ports are those on which it listens, as far as they are known; Complete says that they are
	// all.
	Ports    []ListeningPort
	Complete bool
	// Config is the object that declares the listeners, if that is not In.
	Config surroundings.Object
	// HasPod reports whether a pod of that name belongs to the server; nil if its pods' names are not modelled.
	HasPod func(name string) bool
	// Unknown says why connections to the server cannot be evaluated; empty if they can.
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
	// Name is that of Kafka's listener, if it is one.
	Name string
	// TLS says whether the process itself does TLS there.
	TLS mesh.Answer
	// Advertised is the address that clients are told, HOST:PORT; empty where that is not seen.
	Advertised string
	// AdvertisedAt is where that is written. Inside says that it is names of pods, whichever they are.
	AdvertisedAt script.Place
	Inside       bool
	// Missed says that the process listens on an address to which the proxy does not deliver.
	Missed bool
}

// Hop is one step of a connection.
type Hop struct {
	// Name is what the step is about: name, port, TLS, policy, listener, address.
	Name string
	// Answer is empty for a step that is not reached.
	Answer  mesh.Answer
	Code    verdict.Code
	Message string
	// Node in In is where that is written; there may be none. At says it closer, where it has a node.
	In   surroundings.Object
	Node *document.Node
	At   script.Place
}

// Place is where it is written, as close as that is known.
func (h *Hop) Place() script.Place {
	if h.At.Node != nil {
		return h.At
	}
	return script.At(cmp.Or(h.Node, h.In.Root))
}

// Connection is whether a client comes through to an address.
type Connection struct {
	From   *End
	To     string
	Answer mesh.Answer
	// Because says where it ends, or what is not known, in half a sentence; empty for yes.
	Because string
	Hops    []Hop
	// Fix says what mends it; empty where it takes a decision, or none.
	Fix string
	// Unruled are the Services that need a DestinationRule with tls.mode DISABLE each: their pods have
	// no sidecar, and a rule for all hosts has clients send mTLS.
	Unruled []mesh.Host
	// Server is the first workload behind the address, and Port that of its pods.
	Server *Server
	Port   int
	// Next is the connection that the client makes then, to the address that it is told; nil where that is not
	// known.
	Next *Connection
	// way is the one by which a client outside comes; nil for those inside.
	way *IngressPath
	// sentOn says that it is such a next one, after which there is no other.
	sentOn bool
}

// steps returns the names of all hops, in their order.
func (c *Connection) steps() []string {
	all := []string{"gateway", "route", "name", "port", "TLS", "policy", "listener", "address"}
	if c.way == nil {
		return all[2:]
	}
	return all
}

// Judge follows a connection that a client makes to HOST:PORT, as it writes the host. servers are
// the workloads that may be behind it.
func Judge(ctx context.Context, around surroundings.Surroundings, from *End, host string, port int, servers []*Server) *Connection {
	c := &Connection{From: from, To: net.JoinHostPort(host, strconv.Itoa(port))}
	c.follow(ctx, around, host, port, servers)
	c.conclude()
	return c
}

// conclude sums the hops up, and names those that were not reached.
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

// add notes a hop, and reports whether the connection goes on behind it.
func (c *Connection) add(hop Hop) bool {
	hop.Name = c.steps()[len(c.Hops)]
	c.Hops = append(c.Hops, hop)
	return hop.Answer != mesh.No
}

// end notes the hop at which the connection ends, and why.
func (c *Connection) end(because, fix string, hop Hop) {
	hop.Answer, c.Because, c.Fix = mesh.No, because, fix
	c.add(hop)
}

func (c *Connection) follow(ctx context.Context, around surroundings.Surroundings, host string, port int, servers []*Server) {
	found, known := mesh.ResolveHost(ctx, around, host, c.From.Object.Namespace)
	switch known {
	case surroundings.Absent:
		c.end(fmt.Sprintf("to a pod in the namespace %s, %s is no Service", c.From.Object.Namespace, host),
			"write SERVICE.NAMESPACE as it is in the cluster", Hop{Code: verdict.LinkNoService, Message: host})
		return
	case surroundings.Unknown:
		c.add(Hop{Answer: mesh.Unknown, Message: host + " may be a Service, and its manifest is not here"})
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
	sent, ok := c.transport(ctx, around, target, behind)
	if !ok || !c.policy(ctx, around, sent, target, behind) {
		return
	}
	listening := c.listener(target, behind)
	switch {
	case listening == nil:
	case c.way == nil:
		c.address(ctx, around, listening, servers)
	case c.unwrapped(sent, listening) && c.alone(ctx, around):
		c.told(ctx, around, listening)
	}
}

// port finds the port of the pods to which the one that is dialled leads.
func (c *Connection) port(found mesh.Host, port int, all, behind []*Server) (*Target, bool) {
	target := &Target{Service: found, Port: port, Number: port}
	for _, server := range all {
		target.Pods = append(target.Pods, server.End)
	}
	ports := found.Service.Root.At("spec", "ports").Items()
	at := slices.IndexFunc(ports, func(each *document.Node) bool { number, _ := each.Get("port").Int(); return int(number) == port })
	switch {
	case at < 0 && c.From.dialsPods(found.Service):
		return target, c.add(Hop{Answer: mesh.Yes, Message: fmt.Sprintf("%d is dialled at the pods themselves", port)})
	case at < 0:
		c.end(fmt.Sprintf("Service %s has no port %d", found.Name, port), fmt.Sprintf("dial a port of Service %s, or add %d to it", found.Name, port), Hop{
			Code: verdict.LinkNoPort, Message: "its ports are " + numbers(ports, func(each *document.Node) string { return each.Get("port").Value }),
			In: found.Service, Node: found.Service.Root.At("spec", "ports"),
		})
		return target, false
	}
	target.offered = ports[at]
	if !c.From.dialsPods(found.Service) && len(behind) > 0 {
		target.Number = workload.TargetPort(behind[0].Pod, ports[at])
	}
	protocol, _ := mesh.ProtocolOf(ports[at])
	passes := c.From.Proxy.Answer == mesh.Yes && !c.From.gateway || slices.ContainsFunc(behind, func(server *Server) bool { return server.Proxy.Answer == mesh.Yes })
	if mesh.KindOfProtocol(protocol) == "http" && passes && slices.ContainsFunc(behind, func(server *Server) bool { return server.SpeaksKafka(target.Number) }) {
		c.end(fmt.Sprintf("Istio takes port %d of Service %s for %s", port, found.Name, protocol), fmt.Sprintf("set appProtocol: tcp for port %d of Service %s", port, found.Name),
			Hop{Code: verdict.LinkHTTP, Message: cmp.Or(ports[at].Get("appProtocol").Text(), ports[at].Get("name").Text()), In: found.Service, Node: ports[at]})
		return target, false
	}
	message := strconv.Itoa(port)
	if target.Number != port {
		message += fmt.Sprintf(" leads to %d of the pods", target.Number)
	}
	return target, c.add(Hop{Answer: mesh.Yes, Message: message, In: found.Service, Node: ports[at]})
}

// numbers lists what one says of each item.
func numbers[T any](items []T, says func(T) string) string {
	all := make([]string, len(items))
	for i, item := range items {
		all[i] = says(item)
	}
	return strings.Join(all, ", ")
}

// SpeaksKafka reports whether a port is a listener of Kafka.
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
