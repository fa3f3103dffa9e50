package links

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// clientListener is a listener of a Kafka cluster, and one of the brokers that have it.
type clientListener struct {
	*backend
	listening *ListeningPort
}

// clientListeners returns one for each listener of each cluster that matches.
func (t *Tracer) clientListeners(matches func(*backend, *ListeningPort) bool) (all []clientListener) {
	seen := map[listenerKey]bool{}
	for _, b := range t.index.all {
		for i := range b.Ports {
			if listening := &b.Ports[i]; b.Broker && listening.servesClients() && !seen[b.keyOf(listening)] && matches(b, listening) {
				seen[b.keyOf(listening)], all = true, append(all, clientListener{b, listening})
			}
		}
	}
	return all
}

// portForward adds all hops of a connection through kubectl port-forward, which bypasses Services,
// NetworkPolicies and the mesh. It returns false if there is no broker.
func (in *Ingress) portForward(ctx context.Context, c *Connection, to Address) bool {
	var found []clientListener
	for _, matches := range []func(*backend, *ListeningPort) bool{
		func(b *backend, l *ListeningPort) bool { return b.advertises(l, to) },
		func(_ *backend, l *ListeningPort) bool { return l.Number == to.Port },
		func(*backend, *ListeningPort) bool { return true }, // the local port can be any
	} {
		if found = c.world.clientListeners(matches); len(found) > 0 {
			break
		}
	}
	option, decided := 0, len(found) == 1
	if len(found) == 0 {
		return false
	} else if !decided {
		if option, decided = c.world.choose(question{whether: "for each listener that may be forwarded", options: len(found)}); !decided {
			return in.stop(c, unknown("kubectl port-forward may lead to several listeners with different results; use the listener's own port, and pass only its cluster", surroundings.Object{}, nil))
		}
	}
	one := found[min(option, len(found)-1)]
	c.path, c.From = &IngressPath{ingress: in, direct: true}, externalClient()
	c.Server, c.Port, c.Protocol, c.reached = one.Server, one.listening.Number, Kafka, []*backend{one.backend}
	c.assume(fmt.Sprintf("kubectl port-forward forwards %s to port %d of %s", c.To, c.Port, one.podName()))
	c.add(Hop{Answer: mesh.Yes, Message: "kubectl port-forward"})
	for c.steps()[len(c.Hops)] != "listener" {
		c.add(Hop{Answer: mesh.Yes, Message: "does not apply"})
	}
	result := c.checkSecurity(one.backend, one.listening, Plain)
	if one.listening.MeshIdentity {
		result = outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkIdentityRejected, Message: "mesh identity rejects the client", In: one.config(), Node: one.config().Root},
			because: "listener " + one.listening.Name + " uses mesh identity, but kubectl port-forward bypasses the sidecar", fix: portForwardFix,
		}
	}
	if c.record(result) {
		c.externalAddress(ctx, c.world.state, one.listening)
	}
	c.conclude()
	c.From = &End{Object: Outside}
	return true
}

const portForwardFix = "run the client in a pod, or add a listener that advertises localhost with another port for each broker, and forward each of those ports to its pod"

// isForwarded reports whether the client connects through kubectl port-forward.
func (c *Connection) isForwarded() bool { return c.path.direct && c.path.entry == nil }

// describeUnexposed says what the input shows about an address that nothing is known to expose. It returns
// "" if that is nothing.
func (in *Ingress) describeUnexposed(ctx context.Context, c *Connection, to Address) string {
	t := c.world.Tracer
	if found := t.clientListeners(func(b *backend, l *ListeningPort) bool { return b.advertises(l, to) }); len(found) > 0 {
		var needs []string
		for _, b := range t.index.brokersWith([]*backend{found[0].backend}) {
			if listening := b.named(found[0].listening.Name); listening != nil {
				needs = append(needs, displayAddress(b.advertised(listening))+" to "+t.ownService(ctx, b, listening))
			}
		}
		const named = 3
		if len(needs) > named {
			needs = append(needs[:named], "likewise for the other brokers")
		}
		return fmt.Sprintf("listener %s needs a proxy that forwards %s", found[0].listening.Name, strings.Join(needs, ", "))
	}
	if exposed := filter(in.entryPoints(ctx, t), func(e *entryPoint) bool { return e.isForKafka() && !e.Incidental }); len(exposed) > 0 {
		return "the servers are exposed at " + listSome(exposed, (*entryPoint).address)
	}
	if all := t.clientListeners(func(*backend, *ListeningPort) bool { return true }); len(all) > 0 &&
		!slices.ContainsFunc(all, func(l clientListener) bool { return whyInternal(ctx, t.state, l.backend, l.listening) == "" }) {
		return "no listener advertises an address for external clients"
	}
	return ""
}

// ownService names the Service port that leads only to a broker's listener, or else the pod's port.
func (t *Tracer) ownService(ctx context.Context, b *backend, listening *ListeningPort) string {
	for _, service := range t.servicesOf(ctx, b) {
		for _, port := range service.Service.Root.At("spec", "ports").Items() {
			if len(t.index.behind(service)) == 1 && workload.TargetPort(b.Pod, port) == listening.Number {
				return fmt.Sprintf("port %d of Service %s", portNumber(port), service.Name)
			}
		}
	}
	return fmt.Sprintf("port %d of %s", listening.Number, b.podName())
}
