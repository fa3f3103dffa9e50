package links

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Guessed returns the port hop if only the client's proxy has to detect the protocol, because the
// server has no sidecar. It returns nil if the port declares its protocol or the server has a
// sidecar too.
func (c *Connection) Guessed() *Hop {
	at := slices.IndexFunc(c.Hops, func(hop Hop) bool { return hop.Name == "port" })
	if c.path != nil || c.Server == nil || c.From.Proxy.Answer != mesh.Yes || c.Server.Proxy.Answer != mesh.No || at < 0 || c.Hops[at].Node == nil {
		return nil
	}
	if protocol, _ := mesh.ProtocolOf(c.Hops[at].Node); protocol != mesh.Sniffed {
		return nil
	}
	return &c.Hops[at]
}

// transport compares the TLS that the client's proxy sends with what each server accepts, and adds
// the worst result as a hop.
func (c *Connection) transport(ctx context.Context, state surroundings.Surroundings, to *Target, behind []*Server) (sent Wire, ok bool) {
	worst := Hop{}
	for _, server := range behind {
		tls := mesh.Unknown
		if listening := server.on(to.Number); listening != nil {
			tls = listening.TLS
		}
		outbound := Sends(ctx, state, c.From, to, server.End)
		inbound := Takes(ctx, state, outbound.Wire, server.End, to.Number, tls)
		hop := tlsHop(outbound, inbound)
		if worst.Answer == "" || Compare(hop.Answer, worst.Answer) < 0 {
			worst, sent = hop, outbound.Wire
			if hop.Answer == mesh.No {
				c.Because, c.Fix = c.describeMismatch(outbound, inbound, server), c.transportFix(ctx, state, hop.Code, outbound, to, server)
				c.Unruled = nil
				if hop.Code == verdict.LinkNoSidecar && outbound.Wire == Mutual && strings.HasPrefix(outbound.In.Root.At("spec", "host").Text(), "*") {
					c.Unruled = c.servicesOf(ctx, state, outbound.Wire, to, server)
				}
			}
		}
	}
	return sent, c.add(worst)
}

// Compare orders answers from worst to best: no, unknown, yes.
func Compare(a, b mesh.Answer) int {
	order := [...]mesh.Answer{mesh.No, mesh.Unknown, mesh.Yes}
	return cmp.Compare(slices.Index(order[:], a), slices.Index(order[:], b))
}

// tlsHop combines the client's and the server's decisions into a hop.
func tlsHop(outbound OutboundDecision, inbound InboundDecision) Hop {
	hop := Hop{Answer: inbound.Answer, Code: inbound.Code, In: outbound.In, Node: outbound.Node}
	switch {
	case outbound.Blocked:
		hop.Answer, hop.Code, hop.Message = mesh.No, verdict.LinkOutside, outbound.Because
	case outbound.Wire == Unseen:
		hop.Message = outbound.Because
	case inbound.Answer == mesh.No:
		hop.Message = outbound.Because
		if inbound.Proxied {
			hop.Message += "; " + inbound.Because
		}
		if outbound.Node == nil {
			hop.In, hop.Node = inbound.In, inbound.Node
		}
	case inbound.Answer == mesh.Unknown && inbound.Because != "":
		hop.Message, hop.In, hop.Node = inbound.Because, inbound.In, inbound.Node
	default:
		hop.Message = outbound.Wire.display() + ": " + outbound.Because
	}
	return hop
}

// describeMismatch explains why the two sides are incompatible.
func (c *Connection) describeMismatch(outbound OutboundDecision, inbound InboundDecision, server *Server) string {
	if outbound.Blocked {
		return c.From.displayName() + "'s proxy blocks hosts that are not in the mesh registry"
	}
	sends := c.From.displayName() + " sends plaintext"
	if outbound.Wire != Plain {
		sends = fmt.Sprintf("%s's proxy sends %s", c.From.displayName(), outbound.Wire.display())
	}
	switch inbound.Code {
	case verdict.LinkPlainToStrict:
		return fmt.Sprintf("%s, but %s requires Istio mTLS", sends, server.displayName())
	case verdict.LinkTLSDisabled:
		return fmt.Sprintf("%s, but the proxy of %s does not terminate it", sends, server.displayName())
	default:
		return sends + ", but " + inbound.Because
	}
}

// transportFix returns the least invasive fix for a TLS mismatch.
func (c *Connection) transportFix(ctx context.Context, state surroundings.Surroundings, code verdict.Code, outbound OutboundDecision, to *Target, server *Server) string {
	switch {
	case outbound.In.Root != nil && surroundings.KindOf(outbound.In.Root) == surroundings.Sidecar:
		return fmt.Sprintf("add %s/%s.%s.svc.cluster.local to egress.hosts of Sidecar %s", to.Service.Namespace, to.Service.Name, to.Service.Namespace, nameOf(outbound.In))
	case outbound.In.Root != nil && surroundings.KindOf(outbound.In.Root) == surroundings.Service:
		return fmt.Sprintf("add port %d to Service %s", to.Port, to.Service.Name)
	case code != verdict.LinkPlainToStrict:
		return "add a DestinationRule with tls.mode DISABLE for " + joinServices(c.servicesOf(ctx, state, outbound.Wire, to, server))
	case !outbound.Passed:
		return "add a DestinationRule with tls.mode ISTIO_MUTUAL for " + joinServices(c.servicesOf(ctx, state, outbound.Wire, to, server))
	default:
		return fmt.Sprintf("add a sidecar to %s, or a PeerAuthentication for %s with portLevelMtls %d: PERMISSIVE", c.From.displayName(), server.displayName(), to.Number)
	}
}

// servicesOf returns the Services through which the client reaches a server with the same TLS mode.
// Each needs its own DestinationRule.
func (c *Connection) servicesOf(ctx context.Context, state surroundings.Surroundings, wire Wire, to *Target, server *Server) []mesh.Host {
	all := []mesh.Host{{Service: to.Service.Service, Namespace: to.Service.Namespace, Name: to.Service.Name}}
	services, _ := state.Objects(ctx, surroundings.Service, to.Service.Namespace)
	for _, service := range services {
		other := mesh.Host{Service: service, Namespace: to.Service.Namespace, Name: service.Root.At("metadata", "name").Text()}
		if other.Name == to.Service.Name || !server.selectedBy(service) {
			continue
		}
		rule, known := mesh.TLSOf(ctx, state, mesh.Outbound{Namespace: c.From.Object.Namespace, Labels: c.From.labels(), Service: other, Port: to.Port})
		if known != surroundings.Found || originating[rule.Mode] == wire {
			all = append(all, other)
		}
	}
	return all
}

// joinServices formats Service names as "a, b and c".
func joinServices(services []mesh.Host) string {
	names := make([]string, len(services))
	for i, service := range services {
		names[i] = service.Name
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return names[0]
}

// policy evaluates the AuthorizationPolicies of each server and adds the worst result as a hop.
func (c *Connection) policy(ctx context.Context, state surroundings.Surroundings, sent Wire, to *Target, behind []*Server) bool {
	worst := Hop{}
	for _, server := range behind {
		hop := c.authorize(ctx, state, sent, to, server)
		if worst.Answer == "" || Compare(hop.Answer, worst.Answer) < 0 {
			worst = hop
		}
	}
	if worst.Code == verdict.LinkNotAllowed && sent == Mutual {
		domain, _ := mesh.TrustDomain(ctx, mesh.FindSidecar(c.From.Pod), state)
		c.Fix = fmt.Sprintf("in %s, add %s/ns/%s/sa/%s to from.source.principals", worst.Message, domain, c.From.Object.Namespace, c.From.account())
	}
	return c.add(worst)
}

// authorize evaluates the AuthorizationPolicies of one server.
func (c *Connection) authorize(ctx context.Context, state surroundings.Surroundings, sent Wire, to *Target, server *Server) Hop {
	switch {
	case server.Proxy.Answer == mesh.Unknown:
		return Hop{Answer: mesh.Unknown, Message: "depends on the TLS mode"}
	case server.Proxy.Answer == mesh.No || mesh.InboundBypass(server.Pod, to.Number) != nil:
		return Hop{Answer: mesh.Yes, Message: "no proxy enforces policies on this port"}
	}
	decided := Admits(ctx, state, sent, c.From, server.End, to.Number)
	if sent == Unseen { // the result is only certain if it is the same with and without mTLS
		if with := Admits(ctx, state, Mutual, c.From, server.End, to.Number); with.Answer != decided.Answer {
			return Hop{Answer: mesh.Unknown, Message: "depends on the TLS mode"}
		}
	}
	hop := Hop{Answer: decided.Answer, Code: decided.Code, Message: decided.Because, In: decided.In, Node: decided.Node}
	if hop.Answer == mesh.No {
		c.Because, hop.Message = decided.Because, "AuthorizationPolicy "+nameOf(decided.In)
		if decided.Code == verdict.LinkDenied && hasHTTPConditions(decided.Node) {
			c.Fix = fmt.Sprintf("in %s, add the ports of your HTTP servers to to.operation.ports", hop.Message)
		}
	}
	return hop
}

// listener adds the listener hop and returns the listener, or nil if it is unknown or unreachable.
func (c *Connection) listener(to *Target, behind []*Server) *ListeningPort {
	listening := behind[0].on(to.Number)
	switch {
	case listening != nil && listening.Missed:
		c.fail(behind[0].displayName()+" binds to an address that istio-proxy does not forward to", "omit the host in listeners, as in CLIENTS://:9092",
			Hop{Code: verdict.LinkOutOfReach, Message: listening.Name, In: behind[0].In, Node: behind[0].Pod})
		return nil
	case listening != nil && listening.Name != "":
		c.add(Hop{Answer: mesh.Yes, Message: listening.Name})
	case listening != nil:
		c.add(Hop{Answer: mesh.Yes, Message: strconv.Itoa(to.Number)})
	case behind[0].Complete && !mentions(behind[0].Pod, to.Number):
		c.fail(fmt.Sprintf("%s does not listen on port %d", behind[0].displayName(), to.Number),
			fmt.Sprintf("fix the targetPort of Service %s, or the listeners of %s", to.Service.Name, behind[0].displayName()), Hop{
				Code: verdict.LinkNotListening, Message: "it listens on " + joinFunc(behind[0].Ports, func(port ListeningPort) string { return strconv.Itoa(port.Number) }),
				In: to.Service.Service, Node: to.servicePort,
			})
	default:
		c.add(Hop{Answer: mesh.Yes, Message: "the listener on this port is unknown"})
	}
	return listening
}

// mentions reports whether a number appears anywhere in a pod's spec, such as the port of a Java
// agent.
func mentions(pod *document.Node, number int) (found bool) {
	form := regexp.MustCompile(`\b` + strconv.Itoa(number) + `\b`)
	eachText(pod.Get("spec"), func(text string) { found = found || form.MatchString(text) })
	return found
}
