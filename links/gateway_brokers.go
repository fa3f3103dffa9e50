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
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// externalAddress adds the hop for an external client's connections to each broker, at the address
// that it advertises for the listener.
func (c *Connection) externalAddress(ctx context.Context, state surroundings.Surroundings, listening *ListeningPort) {
	if listening.Name == "" || listening.Quorum {
		c.address(ctx, listening)
		return
	}
	brokers, undecided := c.defined(c.world.index.brokersWith(c.reached))
	if undecided != "" {
		c.record(ambiguous(undecided))
		return
	}
	var worst outcome
	for _, b := range brokers {
		one, next := c.followExternal(ctx, state, b, listening.Name)
		if next != nil {
			c.Brokers = append(c.Brokers, next)
			c.assume(next.Assumptions...)
		}
		if worst.Answer == "" || Compare(one.Answer, worst.Answer) < 0 {
			worst, c.Next = one, next
		}
	}
	if worst.Answer == mesh.Yes && len(brokers) > 1 {
		worst.Message = fmt.Sprintf("%s and %d more", worst.Message, len(brokers)-1)
	}
	c.record(worst)
}

// followExternal traces the connection to one broker. next is nil if its address is unknown or useless.
func (c *Connection) followExternal(ctx context.Context, state surroundings.Surroundings, b *backend, listener string) (result outcome, next *Connection) {
	listening := b.named(listener)
	if listening == nil || b.advertised(listening) == NotAdvertised {
		return c.followAdvertised(ctx, b, listener)
	}
	a := newAdvertisement(b, listening)
	// A client that reaches the cluster on localhost can reach each broker there.
	local := c.path.direct && workload.IsLoopback(a.Host) && workload.IsLoopback(c.bootstrapAddress().Host)
	if problem := whyInternal(ctx, state, b, listening); problem != "" && !local {
		return c.internalAddress(ctx, b, listening, problem), nil
	}
	if c.path.direct {
		if shared := c.checkShared(a); shared.Answer != "" {
			return shared, nil
		}
	}
	if local && c.isForwarded() {
		c.assume(fmt.Sprintf("kubectl port-forward forwards %s to port %d of %s", a.written(), listening.Number, b.podName()))
		return outcome{Hop: Hop{Answer: mesh.Yes, Message: a.written()}}, nil
	}
	next = newConnection(c.world, nil, a.Address)
	next.broker, next.bootstrap, next.Protocol, next.To = b, c, Kafka, a.written()
	if result = c.enterBroker(ctx, a, next); result.Answer != "" {
		return result, nil
	}
	if next.Answer == mesh.Yes {
		return outcome{Hop: Hop{Answer: mesh.Yes, Message: next.To}}, next
	}
	hop := next.Hops[slices.IndexFunc(next.Hops, func(hop Hop) bool { return hop.Answer == next.Answer || hop.Answer == "" })]
	if hop.Node == nil {
		hop.In, hop.Node = next.path.destination()
	}
	result = outcome{Hop: hop, because: b.podName() + " advertises " + next.To + ", but " + next.Because, fix: next.Fix}
	switch {
	case hop.Code == verdict.LinkWrongBroker && next.path.direct:
		result.fix, result.In, result.Node, result.At = ownAddressFix, b.config(), b.Pod, listening.AdvertisedAt
	case hop.Code == verdict.LinkWrongBroker:
		result.fix = "give each broker its own hostname or port at the gateway, and route it to a Service that selects only that broker"
	}
	if result.Answer, result.Message = next.Answer, next.To; next.Answer == mesh.Unknown {
		result.Message = result.because
	}
	return result, next
}

// enterBroker traces next to an advertised address, preferably in the way that the client has bootstrapped.
// It returns the zero outcome unless nothing leads there.
func (c *Connection) enterBroker(ctx context.Context, a *advertisement, next *Connection) outcome {
	in := c.path.ingress
	var path *IngressPath
	to, literal := literalAddress(a.broker.advertised(a.listening))
	if literal {
		path = in.choose(ctx, c.world.Tracer, to)
	}
	// A server without TLS takes any hostname, but an unlisted one may belong to another load balancer.
	if path != nil && path.names == nil && !path.lists(to.Host) && !strings.EqualFold(c.bootstrapAddress().Host, to.Host) {
		path = nil
	}
	if path == nil || c.path.direct && path.matchLength(to.Host) <= len("*") {
		if e, doubt := c.entryPointFor(ctx, a); e != nil {
			if host, port := e.Address(); a.Host == "" || a.Port == 0 {
				next.To = net.JoinHostPort(cmp.Or(displayAddress(a.Host), host), port)
			}
			in.enterAt(ctx, next, e, a.Address, doubt)
			return outcome{}
		}
	}
	if path != nil {
		in.enter(ctx, next, path, to)
		return outcome{}
	}
	if c.path.direct {
		if result := c.notExposed(ctx, a); result.Answer != "" {
			return result
		}
	}
	switch _, managed := a.broker.created(a.listening); {
	case literal:
		return a.doubt(a.String() + ", which no known gateway routes; add a route for it, or pass the existing one with --context-file")
	case managed && !a.broker.each:
		return a.doubt(fmt.Sprintf("the node IDs of %s are unknown; add its KafkaNodePools with --context-file", a.broker.displayName()))
	default:
		return a.doubt(fmt.Sprintf("the advertised address is unknown: %s sets it (%s) at run time; ask for the address of each broker", a.broker.podName(), cmp.Or(a.written(), a.listening.Name)))
	}
}

// destination returns the field that says where a path leads.
func (w *IngressPath) destination() (surroundings.Object, *document.Node) {
	if w.entry != nil {
		return w.entry.In, w.entry.Node
	}
	return w.routes.Object, w.to
}

// literalAddress parses an advertised address. ok is false if a part of it is unknown.
func literalAddress(address string) (to Address, ok bool) {
	host, number, _ := net.SplitHostPort(address)
	port, err := strconv.Atoi(number)
	return Address{host, port}, err == nil && isLiteralHost(host)
}

func isLiteralHost(host string) bool {
	return host != "" && displayAddress(host) == host && !strings.ContainsAny(host, "$`{")
}

// whyInternal returns why no external client can use a broker's advertised address, or "".
func whyInternal(ctx context.Context, state surroundings.Surroundings, b *backend, listening *ListeningPort) string {
	host, _, _ := net.SplitHostPort(b.advertised(listening))
	_, known := topology.ServiceNamed(ctx, state, host, b.Object.Namespace)
	switch {
	case listening.Inside, isServiceName(host), host == workload.PodNameHost, host != "" && known == surroundings.Found:
		return "cannot be resolved outside the cluster"
	case workload.IsLoopback(host):
		return "is the client itself"
	default:
		return ""
	}
}

// internalAddress returns the failure for a listener that is not meant for external clients.
func (c *Connection) internalAddress(ctx context.Context, b *backend, listening *ListeningPort, problem string) outcome {
	result := outcome{
		Hop: Hop{Answer: mesh.No, Code: verdict.LinkAdvertised, Message: cmp.Or(listening.displayAddress(), "an in-cluster pod name"), In: b.config(), Node: b.Pod, At: listening.AdvertisedAt},
		fix: "add an external listener that advertises a gateway hostname and port for each broker",
	}
	result.because = fmt.Sprintf("%s advertises %s to external clients, but that address %s", b.displayName(), result.Message, problem)
	if c.path.direct {
		result.Message = cmp.Or(displayAddress(b.advertised(listening)), result.Message)
		result.because = fmt.Sprintf("%s advertises %s to external clients, but that address %s", b.podName(), result.Message, problem)
		result.fix = c.externalListenerFix(ctx, b)
		return result
	}
	for i := range b.Ports {
		other := &b.Ports[i]
		if _, literal := literalAddress(b.advertised(other)); literal && other.Name != "" && !other.Quorum && whyInternal(ctx, c.world.state, b, other) == "" {
			result.In, result.Node, result.At = c.path.routes.Object, cmp.Or(c.path.to.Get("host"), c.path.to), script.Place{}
			result.fix = fmt.Sprintf("route to pod port %d, whose listener %s is for external clients", other.Number, other.Name)
			break
		}
	}
	return result
}

// externalListenerFix names a listener that external clients can use in place of an internal one. Changing the
// Service or the advertised address could break the clients in the cluster.
func (c *Connection) externalListenerFix(ctx context.Context, b *backend) string {
	for i := range b.Ports {
		other := &b.Ports[i]
		if address := b.advertised(other); !other.servesClients() || address == "" || address == NotAdvertised ||
			strings.HasPrefix(address, workload.PodIPHost) || whyInternal(ctx, c.world.state, b, other) != "" {
			continue
		}
		for _, e := range c.path.ingress.entryPoints(ctx, c.world.Tracer) {
			if e.selects(b) && e.listenerOf(b) == other {
				return fmt.Sprintf("connect to %s, which leads to listener %s", e.address(), other.Name)
			}
		}
		if c.isForwarded() {
			return fmt.Sprintf("connect to listener %s, which advertises %s; or %s", other.Name, displayAddress(b.advertised(other)), portForwardFix)
		}
		return fmt.Sprintf("expose pod port %d instead, whose listener %s is for external clients", other.Number, other.Name)
	}
	switch {
	case c.isForwarded():
		return portForwardFix
	case surroundings.KindOf(b.Config.Root) == surroundings.StrimziKafka:
		return "add a listener of type nodeport or loadbalancer with authentication, and connect to that"
	default:
		return "add a listener with authentication on another port, expose that port with a Service for each broker, and advertise that Service's external address"
	}
}

// checkBrokerPath replaces the last hop of a connection to a broker's advertised address if the
// gateway or the listener does not suit the client.
func (c *Connection) checkBrokerPath(ctx context.Context) {
	if c.broker == nil || len(c.Hops) < len(c.steps()) {
		return
	}
	last, listening := c.Hops[len(c.Hops)-1], c.Server.on(c.Port)
	c.Hops = c.Hops[:len(c.Hops)-1]
	if listening != nil && !c.checkGatewayTLS(c.innermost, listening) || !c.checkSingleRoute(ctx, c.world.state) {
		return
	}
	in, node := c.path.destination()
	switch expected := c.bootstrap.listenerName(); {
	case last.Answer != mesh.Yes:
	case listening == nil || listening.Name != expected:
		// The client would go on with the addresses and the security protocol of the other listener.
		last = unknown(fmt.Sprintf("that address leads to port %d, not to listener %s; correct the port that it is forwarded to", c.Port, expected), in, node).Hop
	case !c.broker.each && slices.ContainsFunc(c.reached, func(b *backend) bool { return !b.isSamePod(c.broker) }):
		last = unknown("that address also leads to other pods; route it to a Service that selects only that broker", in, node).Hop
	case !c.broker.each:
		c.assume(c.broker.displayName() + " has one pod")
	}
	c.add(last)
}
