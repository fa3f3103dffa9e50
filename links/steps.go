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

// Guessed is the hop at a port whose protocol the client's proxy has to guess, and nobody else: the servers have
// none. It is nil where the port says its protocol, or where a proxy of the servers guesses, too.
func (c *Connection) Guessed() *Hop {
	at := slices.IndexFunc(c.Hops, func(hop Hop) bool { return hop.Name == "port" })
	if c.way != nil || c.Server == nil || c.From.Proxy.Answer != mesh.Yes || c.Server.Proxy.Answer != mesh.No || at < 0 || c.Hops[at].Node == nil {
		return nil
	}
	if protocol, _ := mesh.ProtocolOf(c.Hops[at].Node); protocol != mesh.Sniffed {
		return nil
	}
	return &c.Hops[at]
}

// transport compares what the client's proxy sends with what each of the pods takes. The worst of
// them counts.
func (c *Connection) transport(ctx context.Context, around surroundings.Surroundings, to *Target, behind []*Server) (sent Wire, ok bool) {
	worst := Hop{}
	for _, server := range behind {
		tls := mesh.Unknown
		if listening := server.on(to.Number); listening != nil {
			tls = listening.TLS
		}
		sending := Sends(ctx, around, c.From, to, server.End)
		taking := Takes(ctx, around, sending.Wire, server.End, to.Number, tls)
		hop := meet(sending, taking)
		if worst.Answer == "" || Compare(hop.Answer, worst.Answer) < 0 {
			worst, sent = hop, sending.Wire
			if hop.Answer == mesh.No {
				c.Because, c.Fix = c.clash(sending, taking, server), c.mend(ctx, around, hop.Code, sending, to, server)
				c.Unruled = nil
				if hop.Code == verdict.LinkNoSidecar && sending.Wire == Mutual && strings.HasPrefix(sending.In.Root.At("spec", "host").Text(), "*") {
					c.Unruled = c.servicesOf(ctx, around, sending.Wire, to, server)
				}
			}
		}
	}
	return sent, c.add(worst)
}

// Compare puts what is broken first, and behind it that of which too little is known.
func Compare(a, b mesh.Answer) int {
	order := [...]mesh.Answer{mesh.No, mesh.Unknown, mesh.Yes}
	return cmp.Compare(slices.Index(order[:], a), slices.Index(order[:], b))
}

// meet says what comes of both sides.
func meet(sending OutboundDecision, taking InboundDecision) Hop {
	hop := Hop{Answer: taking.Answer, Code: taking.Code, In: sending.In, Node: sending.Node}
	switch {
	case sending.Blocked:
		hop.Answer, hop.Code, hop.Message = mesh.No, verdict.LinkOutside, sending.Because
	case sending.Wire == Unseen:
		hop.Message = sending.Because
	case taking.Answer == mesh.No:
		hop.Message = sending.Because
		if taking.Proxied {
			hop.Message += "; " + taking.Because
		}
		if sending.Node == nil {
			hop.In, hop.Node = taking.In, taking.Node
		}
	case taking.Answer == mesh.Unknown && taking.Because != "":
		hop.Message, hop.In, hop.Node = taking.Because, taking.In, taking.Node
	default:
		hop.Message = fmt.Sprintf("%s: %s", sending.Wire, sending.Because)
	}
	return hop
}

// clash says what does not go together.
func (c *Connection) clash(sending OutboundDecision, taking InboundDecision, server *Server) string {
	if sending.Blocked {
		return c.From.called() + "'s proxy lets nothing out to what the mesh does not know"
	}
	sends := c.From.called() + " sends plaintext"
	if sending.Wire != Plain {
		sends = fmt.Sprintf("%s's proxy adds %s", c.From.called(), sending.Wire)
	}
	switch taking.Code {
	case verdict.LinkPlainToStrict:
		return fmt.Sprintf("%s, but %s demands the mesh's mTLS", sends, server.called())
	case verdict.LinkTLSDisabled:
		return fmt.Sprintf("%s, but the proxy of %s does not take it off", sends, server.called())
	default:
		return sends + ", but " + taking.Because
	}
}

// mend says what lets the connection through without a decision of principle.
func (c *Connection) mend(ctx context.Context, around surroundings.Surroundings, code verdict.Code, sending OutboundDecision, to *Target, server *Server) string {
	switch {
	case sending.In.Root != nil && surroundings.KindOf(sending.In.Root) == surroundings.Sidecar:
		return fmt.Sprintf("name %s/%s.%s.svc.cluster.local in egress.hosts of Sidecar %s", to.Service.Namespace, to.Service.Name, to.Service.Namespace, nameOf(sending.In))
	case sending.In.Root != nil && surroundings.KindOf(sending.In.Root) == surroundings.Service:
		return fmt.Sprintf("add port %d to Service %s", to.Port, to.Service.Name)
	case code != verdict.LinkPlainToStrict:
		return "a DestinationRule with tls.mode DISABLE for " + listed(c.servicesOf(ctx, around, sending.Wire, to, server))
	case !sending.Passed:
		return "a DestinationRule with tls.mode ISTIO_MUTUAL for " + listed(c.servicesOf(ctx, around, sending.Wire, to, server))
	default:
		return fmt.Sprintf("a sidecar for %s, or a PeerAuthentication for %s with portLevelMtls %d: PERMISSIVE", c.From.called(), server.called(), to.Number)
	}
}

// servicesOf are the Services by which the client comes to a server in the same way: one DestinationRule for each.
func (c *Connection) servicesOf(ctx context.Context, around surroundings.Surroundings, wire Wire, to *Target, server *Server) []mesh.Host {
	all := []mesh.Host{{Service: to.Service.Service, Namespace: to.Service.Namespace, Name: to.Service.Name}}
	services, _ := around.Objects(ctx, surroundings.Service, to.Service.Namespace)
	for _, service := range services {
		other := mesh.Host{Service: service, Namespace: to.Service.Namespace, Name: service.Root.At("metadata", "name").Text()}
		if other.Name == to.Service.Name || !server.selectedBy(service) {
			continue
		}
		rule, known := mesh.TLSOf(ctx, around, mesh.Outbound{Namespace: c.From.Object.Namespace, Labels: c.From.labels(), Service: other, Port: to.Port})
		if known != surroundings.Found || originating[rule.Mode] == wire {
			all = append(all, other)
		}
	}
	return all
}

// listed names Services.
func listed(services []mesh.Host) string {
	names := make([]string, len(services))
	for i, service := range services {
		names[i] = service.Name
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return names[0]
}

// policy asks the policies of each of the pods.
func (c *Connection) policy(ctx context.Context, around surroundings.Surroundings, sent Wire, to *Target, behind []*Server) bool {
	worst := Hop{}
	for _, server := range behind {
		hop := c.admission(ctx, around, sent, to, server)
		if worst.Answer == "" || Compare(hop.Answer, worst.Answer) < 0 {
			worst = hop
		}
	}
	if worst.Code == verdict.LinkNotAllowed && sent == Mutual {
		domain, _ := mesh.TrustDomain(ctx, mesh.FindSidecar(c.From.Pod), around)
		c.Fix = fmt.Sprintf("in %s, add %s/ns/%s/sa/%s to from.source.principals", worst.Message, domain, c.From.Object.Namespace, c.From.account())
	}
	return c.add(worst)
}

// admission asks the policies of one of them.
func (c *Connection) admission(ctx context.Context, around surroundings.Surroundings, sent Wire, to *Target, server *Server) Hop {
	switch {
	case server.Proxy.Answer == mesh.Unknown:
		return Hop{Answer: mesh.Unknown, Message: "depends on the TLS"}
	case server.Proxy.Answer == mesh.No || mesh.InboundBypass(server.Pod, to.Number) != nil:
		return Hop{Answer: mesh.Yes, Message: "no proxy asks for one"}
	}
	decided := Admits(ctx, around, sent, c.From, server.End, to.Number)
	if sent == Unseen { // certain is what holds with the mesh's mTLS, and without
		if with := Admits(ctx, around, Mutual, c.From, server.End, to.Number); with.Answer != decided.Answer {
			return Hop{Answer: mesh.Unknown, Message: "depends on the TLS"}
		}
	}
	hop := Hop{Answer: decided.Answer, Code: decided.Code, Message: decided.Because, In: decided.In, Node: decided.Node}
	if hop.Answer == mesh.No {
		c.Because, hop.Message = decided.Because, "AuthorizationPolicy "+nameOf(decided.In)
		if decided.Code == verdict.LinkDenied && asksHTTP(decided.Node) {
			c.Fix = fmt.Sprintf("in %s, add the ports of your HTTP servers to to.operation.ports", hop.Message)
		}
	}
	return hop
}

// listener finds the one that answers; nil when none is known.
func (c *Connection) listener(to *Target, behind []*Server) *ListeningPort {
	listening := behind[0].on(to.Number)
	switch {
	case listening != nil && listening.Missed:
		c.end(behind[0].called()+" listens on an address where istio-proxy does not deliver", "leave out the host in listeners, as in CLIENTS://:9092",
			Hop{Code: verdict.LinkOutOfReach, Message: listening.Name, In: behind[0].In, Node: behind[0].Pod})
		return nil
	case listening != nil && listening.Name != "":
		c.add(Hop{Answer: mesh.Yes, Message: listening.Name})
	case listening != nil:
		c.add(Hop{Answer: mesh.Yes, Message: strconv.Itoa(to.Number)})
	case behind[0].Complete && !mentions(behind[0].Pod, to.Number):
		c.end(fmt.Sprintf("%s does not listen on port %d", behind[0].called(), to.Number),
			fmt.Sprintf("correct targetPort of Service %s, or the listeners of %s", to.Service.Name, behind[0].called()), Hop{
				Code: verdict.LinkNotListening, Message: "it listens on " + numbers(behind[0].Ports, func(port ListeningPort) string { return strconv.Itoa(port.Number) }),
				In: to.Service.Service, Node: to.offered,
			})
	default:
		c.add(Hop{Answer: mesh.Yes, Message: "what listens there is not known"})
	}
	return listening
}

// mentions reports whether a pod names a number anywhere, as one does in whose process an agent listens, too.
func mentions(pod *document.Node, number int) (found bool) {
	form := regexp.MustCompile(`\b` + strconv.Itoa(number) + `\b`)
	eachText(pod.Get("spec"), func(text string) { found = found || form.MatchString(text) })
	return found
}
