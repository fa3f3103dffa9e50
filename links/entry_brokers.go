package links

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/internal/network/entrypoint"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// advertisement is the address that one broker gives an external client.
type advertisement struct {
	// Address has an empty host or port 0 if that part is only known at run time.
	Address
	broker    *backend
	listening *ListeningPort
}

func newAdvertisement(b *backend, listening *ListeningPort) *advertisement {
	to, _ := literalAddress(b.advertised(listening))
	if to.Host != workload.NodeIPHost && !isLiteralHost(to.Host) {
		to.Host = ""
	}
	return &advertisement{to, b, listening}
}

func (a *advertisement) written() string { return displayAddress(a.broker.advertised(a.listening)) }

// String starts a message.
func (a *advertisement) String() string { return a.broker.podName() + " advertises " + a.written() }

func (a *advertisement) doubt(message string) outcome {
	return outcome{Hop: Hop{Answer: mesh.Unknown, Message: message, In: a.broker.config(), Node: a.broker.Pod, At: a.listening.AdvertisedAt}}
}

func (a *advertisement) failure(code verdict.Code, but, fix string) outcome {
	result := a.doubt(a.written())
	result.Answer, result.Code, result.because, result.fix = mesh.No, code, a.String()+", but "+but, fix
	return result
}

// ownEntryPoints returns those that lead only to the broker's listener.
func (c *Connection) ownEntryPoints(ctx context.Context, a *advertisement) []*entryPoint {
	own := filter(c.path.ingress.entryPoints(ctx, c.world.Tracer), func(e *entryPoint) bool {
		return e.isOnlyFor(a.broker) && e.listenerOf(a.broker) == a.listening
	})
	// The bootstrap Service of a single broker leads only to it too, but Strimzi advertises the other.
	if created, _ := a.broker.created(a.listening); created.Service != "" && a.broker.each {
		if made := filter(own, func(e *entryPoint) bool { return e.Service.Name == created.Service }); len(made) > 0 {
			return made
		}
	}
	return own
}

// entryPointFor returns the entry point that an advertised address belongs to, or nil. doubt is set if that
// is not certain.
func (c *Connection) entryPointFor(ctx context.Context, a *advertisement) (e *entryPoint, doubt outcome) {
	own, all := c.ownEntryPoints(ctx, a), c.path.ingress.entryPoints(ctx, c.world.Tracer)
	to, derived := a.withDerivedPort(own)
	if derived {
		return own[0], outcome{}
	}
	listens := func(e *entryPoint) bool {
		if e.RoutesByName() && c.path.entry != nil && c.path.entry.RoutesByName() { // one proxy has both addresses
			return to.Port == c.bootstrapAddress().Port
		}
		return e.Port == to.Port
	}
	mayHave := func(e *entryPoint) bool {
		return to.Host == "" || e.MayHave(to.Host) && (to.Host != workload.NodeIPHost || e.Kind == entrypoint.NodePort)
	}
	for _, search := range []struct {
		among   []*entryPoint
		matches func(*entryPoint) bool
	}{
		{slices.Concat(own, all), func(e *entryPoint) bool { return listens(e) && e.Has(to.Host) }},
		{all, func(e *entryPoint) bool {
			return e.Kind == entrypoint.NodePort && listens(e) && e.isForKafka() && !slices.ContainsFunc(own, listens)
		}},
		{all, func(e *entryPoint) bool { return e == c.path.entry && to == c.bootstrapAddress() }},
		{own, func(e *entryPoint) bool { return listens(e) && mayHave(e) }},
		{own, func(e *entryPoint) bool { return e.Port == 0 && e.MayListenOn(to.Port) && mayHave(e) && !e.Incidental }},
	} {
		if at := slices.IndexFunc(search.among, search.matches); at >= 0 && to.Port != 0 {
			if to.Host == "" {
				return search.among[at], a.doubt("its host is only known at run time")
			}
			return search.among[at], c.checkAssigned(search.among[at], to)
		}
	}
	return nil, outcome{}
}

// withDerivedPort returns the address with the node port that Strimzi reads from the broker's Service. derived
// is true if the rest is unknown and also read from there, so that any value is right.
func (a *advertisement) withDerivedPort(own []*entryPoint) (to Address, derived bool) {
	created, _ := a.broker.created(a.listening)
	if to = a.Address; created.Service == "" || len(own) == 0 || !a.broker.each {
		return to, false
	}
	if to.Port == 0 && created.NodePort {
		to.Port = own[0].Port
	}
	return to, to.Port == own[0].Port && (to.Port == 0 || to.Host == "")
}

func (c *Connection) bootstrapAddress() Address {
	to, _ := literalAddress(c.To)
	return to
}

// checkShared fails an address that another broker of the cluster advertises too.
func (c *Connection) checkShared(a *advertisement) outcome {
	brokers, _ := c.defined(c.world.index.brokersWith(c.reached))
	for _, other := range brokers {
		if other.each && a.broker.each && !other.isSamePod(a.broker) && other.advertises(other.named(a.listening.Name), a.Address) {
			return a.failure(verdict.LinkWrongBroker, "so does "+other.podName(), ownAddressFix)
		}
	}
	return outcome{}
}

const ownAddressFix = "give each broker its own external hostname or port, and a Service that selects only that broker"

// notExposed explains an advertised address that no entry point or gateway has. It returns the zero outcome
// if the broker's own entry points say nothing about it.
func (c *Connection) notExposed(ctx context.Context, a *advertisement) outcome {
	own := c.ownEntryPoints(ctx, a)
	if gap := c.exposureGap(ctx); gap.Answer != "" || a.Port == 0 {
		return gap
	}
	if slices.ContainsFunc(nodeEntrances(a.broker.pod, a.listening.Number), func(e entrance) bool { return e.port == a.Port }) {
		return a.doubt(a.String() + ", a port of its node, which is not evaluated")
	}
	if len(own) == 0 {
		if a.Host == "" {
			return outcome{}
		}
		return a.doubt(a.String() + ", but no known Service or gateway exposes that broker alone; add one, or pass the existing one with --context-file")
	}
	e := own[0]
	host, _ := e.Address()
	but, fix := fmt.Sprintf("its Service %s is exposed at %s", e.Service.Name, e.address()), fmt.Sprintf("advertise port %d for %s", e.Port, a.broker.podName())
	switch {
	case e.Port == 0:
		fix = "set nodePort of Service " + e.Service.Name + ", and advertise that port"
	case a.Host == workload.NodeIPHost && e.Kind != entrypoint.NodePort, a.Host != "" && !e.MayHave(a.Host):
		fix = fmt.Sprintf("advertise %s for %s", net.JoinHostPort(host, strconv.Itoa(e.Port)), a.broker.podName())
	}
	// Proxies in front of node ports and routers are common, and have names and ports of their own.
	switch bootstrap := c.bootstrapAddress(); {
	case a.Host == workload.NodeIPHost, e.RoutesByName() && a.Host != "" && !e.MayHave(a.Host):
	case e.RoutesByName():
		return a.doubt(fmt.Sprintf("%s, but the client reaches the %s on port %d; ask for the bootstrap host with port %d, or set advertisedPort", a, e.Kind, bootstrap.Port, a.Port))
	case e.Kind == entrypoint.NodePort && !entrypoint.IsNodePort(a.Port) && !entrypoint.SameHost(a.Host, bootstrap.Host),
		e.Kind != entrypoint.NodePort && entrypoint.IsNodePort(a.Port) && slices.ContainsFunc(own, func(e *entryPoint) bool { return e.Port == 0 }):
		return a.doubt(fmt.Sprintf("%s, but %s; unless a proxy outside the cluster forwards that address, %s", a, but, fix))
	}
	c.assume("no other Service or proxy forwards the advertised addresses")
	return a.failure(verdict.LinkAdvertised, but, fix)
}
