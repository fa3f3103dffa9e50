package links

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// listenerName returns the name of the Kafka listener that the connection arrives at.
func (c *Connection) listenerName() string { return c.Server.on(c.Port).Name }

// address adds the hop for the client's connections to each broker, at the address that it
// advertises for the listener. listening is nil if the listener is unknown.
func (c *Connection) address(ctx context.Context, listening *ListeningPort) {
	switch {
	case c.Protocol == Kafka && (listening == nil || listening.Name == "" && !listening.Quorum):
		c.record(unknown(fmt.Sprintf("advertised.listeners of %s cannot be read from its manifest; use --probe", c.Server.displayName()), c.Server.In, c.Server.Pod))
		return
	case listening == nil || listening.Name == "" || listening.Quorum:
		c.add(Hop{Answer: mesh.Yes, Message: "no address is advertised on this port"})
		return
	}
	var worst outcome
	brokers, undecided := c.defined(c.world.index.brokersWith(c.reached))
	if undecided != "" {
		c.record(ambiguous(undecided))
		return
	}
	for _, b := range brokers {
		one, next := c.followAdvertised(ctx, b, listening.Name)
		if next != nil {
			c.Brokers = append(c.Brokers, next)
			c.assume(next.Assumptions...)
		}
		if worst.Answer == "" || Compare(one.Answer, worst.Answer) < 0 {
			worst, c.Next = one, next
		}
		if one.Answer == mesh.No && c.world.OnlyFailures {
			break
		}
	}
	if worst.Answer == mesh.Yes && len(brokers) > 1 {
		worst.Message = fmt.Sprintf("%s and %d more", worst.Message, len(brokers)-1)
	}
	if c.Next != nil {
		c.Unruled = c.Next.Unruled
	}
	c.record(worst)
}

// followAdvertised traces the connection to one broker. next is nil if its address is unknown or useless.
func (c *Connection) followAdvertised(ctx context.Context, b *backend, listener string) (result outcome, next *Connection) {
	listening := b.named(listener)
	if listening == nil && !b.Complete {
		return unknown(fmt.Sprintf("the listeners of broker %s cannot be read from its manifest; use --probe", b.podName()), b.In, b.Pod), nil
	}
	failure := outcome{
		Hop: Hop{Answer: mesh.No, Code: verdict.LinkAdvertised, Message: listener, In: b.config(), Node: b.Pod},
		fix: fmt.Sprintf("set advertised.listeners of %s to an address that its clients can reach", b.displayName()),
	}
	if listening == nil || b.advertised(listening) == NotAdvertised {
		failure.because = fmt.Sprintf("broker %s does not advertise listener %s, so the client never learns its address", b.podName(), listener)
		return failure, nil
	}
	address := b.advertised(listening)
	host, number, _ := net.SplitHostPort(address)
	port, err := strconv.Atoi(number)
	failure.Message, failure.At = displayAddress(address), listening.AdvertisedAt
	advertises := b.podName() + " advertises " + failure.Message
	switch {
	case workload.IsLoopback(host):
		failure.because = advertises + ", which is the client itself"
		return failure, nil
	case b.replica.Advertised[listening.Number] != "" && unexpanded.MatchString(host):
		failure.Code, failure.because = verdict.LinkNoRecord, advertises+" literally, because Kubernetes only expands variables that are defined earlier in env"
		failure.fix = "define the variable in env before advertised.listeners"
		return failure, nil
	case strings.Contains(host, workload.PodNameHost):
		failure.Code, failure.because = verdict.LinkNoRecord, advertises+", but the pods of a "+b.Object.Kind+" have no DNS records"
		return failure, nil
	case address == "" && listening.Inside:
		return c.followUnnamed(ctx, b, listening)
	case address == "" || err != nil || host == "" || strings.ContainsAny(host, "$`{"):
		result = unknown(fmt.Sprintf("the address that %s advertises (%s) is only known at run time; use --probe", b.podName(), cmp.Or(failure.Message, listener)), b.config(), b.Pod)
		result.At = listening.AdvertisedAt
		return result, nil
	}
	return c.followUp(ctx, b, Address{host, port}, advertises, failure)
}

// unexpanded matches a reference that the kubelet has left as it is.
var unexpanded = regexp.MustCompile(`\$\([A-Z][A-Z0-9_]*\)`)

// followUnnamed traces the connection to brokers whose pod names are unknown, but which advertise
// them under their headless Service.
func (c *Connection) followUnnamed(ctx context.Context, b *backend, listening *ListeningPort) (outcome, *Connection) {
	for _, service := range c.world.servicesOf(ctx, b) {
		if surroundings.Headless(service.Service) && tcpPort(service.Service, listening.Number) != nil {
			host := strings.TrimSuffix(service.Name+"."+service.Namespace, ".")
			return c.followUp(ctx, b, Address{host, listening.Number}, b.podName()+" advertises pod names under "+host,
				outcome{Hop: Hop{Message: "the pods of " + host, In: b.config(), At: listening.AdvertisedAt}})
		}
	}
	return unknown(fmt.Sprintf("the node IDs of %s are unknown; add its KafkaNodePools with --context-file", b.displayName()), b.config(), b.config().Root), nil
}

// followUp traces the connection to an address that a broker advertises. at holds its message and position.
func (c *Connection) followUp(ctx context.Context, b *backend, to Address, advertises string, at outcome) (outcome, *Connection) {
	next := newConnection(c.world, c.From, to)
	next.broker, next.bootstrap, next.Usage, next.Protocol = b, c, c.Usage, Kafka
	if to.Host == workload.PodIPHost && b.replica.IP.IsValid() {
		next.To = net.JoinHostPort(b.replica.IP.String(), strconv.Itoa(to.Port))
	}
	next.follow(ctx, to.Host, to.Port)
	next.conclude()
	next.To = displayAddress(next.To)
	if next.Answer == mesh.Yes {
		return outcome{Hop: Hop{Answer: mesh.Yes, Message: at.Message}}, next
	}
	hop := next.Hops[slices.IndexFunc(next.Hops, func(hop Hop) bool { return hop.Answer == next.Answer || hop.Answer == "" })]
	if hop.Node == nil || hop.Code == verdict.LinkNoRecord {
		hop.In, hop.Node, hop.At = at.In, at.Node, at.At
	}
	result := outcome{Hop: hop, because: advertises + ", where " + next.Because, fix: next.Fix}
	if hop.Name == "name" || hop.Name == "address" {
		result.because = advertises + ", but " + next.Because
		if better, ok := strings.CutPrefix(next.Fix, "use "); ok {
			result.fix = "advertise " + better + ", and likewise for the other brokers"
		}
	}
	if result.Answer, result.Message = next.Answer, at.Message; next.Answer == mesh.Unknown {
		result.Message = result.because
	}
	return result, next
}

// checkSameBroker adds the last hop of a follow-up connection, which has to arrive at the broker
// that advertised the address and at no other.
func (c *Connection) checkSameBroker(to *destination) {
	other := slices.IndexFunc(to.pods, func(b *backend) bool { return !b.isSamePod(c.broker) })
	if other < 0 || !c.broker.each {
		c.add(Hop{Answer: mesh.Yes, Message: c.broker.podName()})
		return
	}
	because := "that address leads to " + to.pods[other].podName()
	if slices.ContainsFunc(to.pods, c.broker.isSamePod) {
		because = fmt.Sprintf("Service %s spreads connections over %d brokers, and requests reach one that does not lead the partition", to.Service.Name, len(to.pods))
	}
	c.fail(because, "give each broker an address of its own, such as its pod's name under a headless Service", Hop{Code: verdict.LinkWrongBroker, Message: to.Service.Name})
}

var placeholders = strings.NewReplacer(workload.HiddenPart, "…", workload.PodIPHost, "POD-IP", workload.NodeIPHost, "NODE-IP", workload.PodNameHost, "POD-NAME")

// displayAddress formats an advertised address, with placeholders for the parts that the manifests
// do not determine.
func displayAddress(address string) string { return placeholders.Replace(address) }

func (l *ListeningPort) displayAddress() string { return displayAddress(l.Advertised) }
