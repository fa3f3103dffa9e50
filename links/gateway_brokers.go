package links

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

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
	if problem := whyInternal(ctx, state, b, listening); problem != "" {
		return c.internalAddress(ctx, b, listening, problem), nil
	}
	address := b.advertised(listening)
	advertises := b.podName() + " advertises " + displayAddress(address)
	doubt := func(message string) outcome {
		return outcome{Hop: Hop{Answer: mesh.Unknown, Message: message, In: b.config(), Node: b.Pod, At: listening.AdvertisedAt}}
	}
	to, literal := literalAddress(address)
	if !literal {
		return doubt(fmt.Sprintf("the advertised address is unknown: %s sets it (%s) at run time; ask for the address of each broker", b.podName(), cmp.Or(displayAddress(address), listener))), nil
	}
	path := c.path.ingress.choose(ctx, c.world.Tracer, to)
	// A server without TLS takes any hostname, but an unlisted one may belong to another load balancer.
	if host, _, _ := net.SplitHostPort(c.To); path == nil || path.names == nil && !path.lists(to.Host) && !strings.EqualFold(host, to.Host) {
		return doubt(advertises + ", which no known gateway routes; add a route for it, or pass the existing one with --context-file"), nil
	}
	next = newConnection(c.world, nil, to)
	next.broker, next.bootstrap, next.Protocol = b, c, Kafka
	c.path.ingress.enter(ctx, next, path, to)
	if next.Answer == mesh.Yes {
		return outcome{Hop: Hop{Answer: mesh.Yes, Message: address}}, next
	}
	hop := next.Hops[slices.IndexFunc(next.Hops, func(hop Hop) bool { return hop.Answer == next.Answer || hop.Answer == "" })]
	if hop.Node == nil {
		hop.In, hop.Node = path.routes.Object, path.to
	}
	result = outcome{Hop: hop, because: advertises + ", but " + next.Because, fix: next.Fix}
	if hop.Code == verdict.LinkWrongBroker {
		result.fix = "give each broker its own hostname or port at the gateway, and route it to a Service that selects only that broker"
	}
	if result.Answer, result.Message = next.Answer, address; next.Answer == mesh.Unknown {
		result.Message = result.because
	}
	return result, next
}

// literalAddress parses an advertised address. ok is false if a part of it is unknown.
func literalAddress(address string) (to Address, ok bool) {
	host, number, _ := net.SplitHostPort(address)
	port, err := strconv.Atoi(number)
	return Address{host, port}, err == nil && host != "" && displayAddress(host) == host && !strings.ContainsAny(host, "$`{")
}

// whyInternal returns why no external client can use a broker's advertised address, or "".
func whyInternal(ctx context.Context, state surroundings.Surroundings, b *backend, listening *ListeningPort) string {
	host, _, _ := net.SplitHostPort(b.advertised(listening))
	_, known := mesh.ResolveHost(ctx, state, host, b.Object.Namespace)
	switch {
	case listening.Inside, slices.Contains(strings.Split(host, ".")[1:], "svc"), host != "" && known == surroundings.Found:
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
	switch expected := c.bootstrap.listenerName(); {
	case last.Answer != mesh.Yes:
	case listening == nil || listening.Name != expected:
		// The client would go on with the addresses and the security protocol of the other listener.
		last = unknown(fmt.Sprintf("that address leads to port %d, not to listener %s; correct the route's port", c.Port, expected), c.path.routes.Object, c.path.to).Hop
	case !c.broker.each && slices.ContainsFunc(c.reached, func(b *backend) bool { return !b.isSamePod(c.broker) }):
		last = unknown("that address also leads to other pods; route it to a Service that selects only that broker", c.path.routes.Object, c.path.to).Hop
	case !c.broker.each:
		c.assume(c.broker.displayName() + " has one pod")
	}
	c.add(last)
}
