package links

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Guessed returns the port hop if only the client's proxy has to detect the protocol, because the
// server has no sidecar. It returns nil if the port declares its protocol or the server has a
// sidecar too.
func (c *Connection) Guessed() *Hop {
	at := slices.IndexFunc(c.Hops, func(hop Hop) bool { return hop.Name == "port" })
	if c.path != nil || c.Server == nil || c.From.Proxy.Answer != mesh.Yes || c.Server.Proxy.Answer != mesh.No || at < 0 || c.Hops[at].Node.Get("port") == nil {
		return nil
	}
	if protocol, _ := mesh.ProtocolOf(c.Hops[at].Node); protocol != mesh.Sniffed {
		return nil
	}
	return &c.Hops[at]
}

// transport compares the TLS that the client's proxy sends with what each pod accepts, and adds the
// worst result as a hop.
func (c *Connection) transport(ctx context.Context, to *destination) bool {
	if to.Service.Service.Root != nil {
		behind, _ := c.defined(c.world.index.behind(to.Service))
		for _, b := range behind {
			if !b.replica.Unready || to.Service.Service.Root.At("spec", "publishNotReadyAddresses").IsTrue() {
				to.Pods = append(to.Pods, c.withSidecar(b.pod))
			}
		}
	}
	capture := c.captured(ctx, to)
	client := c.clientDoubt(ctx, to, capture)
	var worst outcome
	for i, b := range to.pods {
		pod, target := c.withSidecar(b.pod), to.Target
		target.Number = to.numbers[i]
		tls := mesh.Unknown
		if listening := b.on(target.Number); listening != nil {
			tls = listening.TLS
		}
		sent := c.world.sends(ctx, c.From, &target, pod, capture)
		taken := Takes(ctx, c.world.state, sent.Wire, pod, target.Number, tls)
		one := outcome{Hop: tlsHop(sent, taken)}
		one.doubt(client)
		one.doubt(c.serverDoubt(ctx, pod, target.Number))
		if one.Answer == mesh.No && worst.Answer != mesh.No {
			one.because, one.fix = c.describeMismatch(sent, taken, b), c.transportFix(ctx, one.Code, sent, &target, b)
			if one.Code == verdict.LinkNoSidecar && sent.Wire == Mutual && strings.HasPrefix(sent.In.Root.At("spec", "host").Text(), "*") {
				c.Unruled = c.servicesWith(ctx, sent.Wire, &target, b)
			}
		}
		if client.Answer != "" {
			sent.Wire = Unseen
		}
		to.sent = append(to.sent, sent)
		worst.worsen(one)
	}
	c.Wire = to.sent[0].Wire
	return c.record(worst)
}

// clientDoubt returns unknown if something that is not read or not modeled can change what the
// client's proxy sends.
func (c *Connection) clientDoubt(ctx context.Context, to *destination, capture Capture) (found outcome) {
	if !c.From.hasProxy() || capture.Answer == mesh.No {
		return found
	}
	side := outbound
	if c.From.gateway {
		side = gateway
	} else {
		found.worsen(c.checkSidecarResource(ctx, c.From))
		found.worsen(c.world.checkFields(c.world.sidecarOf(ctx, c.From)))
	}
	found.worsen(c.checkMeshConfig(ctx))
	found.worsen(c.checkExtensions(ctx, c.From, side, to.Port))
	found.worsen(c.checkDiscovery(ctx, c.From))
	if to.Service.Service.Root == nil {
		return found
	}
	if c.world.discovers(ctx, to.Service.Namespace) == mesh.Unknown {
		found.worsen(c.checkDiscovery(ctx, to.pods[0].pod))
	}
	found.worsen(c.checkNetworks(ctx, to.pods[0].pod))
	applied, _ := c.clientTLS(ctx, to)
	found.worsen(c.world.checkFields(applied.Rule))
	for _, namespace := range append(c.world.scopesOf(ctx, c.From), to.Service.Namespace) {
		found.worsen(c.gap(ctx, surroundings.DestinationRule, func(version surroundings.Object) bool {
			return to.Service.NamedIn(namespace, version.Root.At("spec", "host").Text())
		}, namespace))
	}
	return found
}

// serverDoubt is like clientDoubt for what a pod's proxy accepts.
func (c *Connection) serverDoubt(ctx context.Context, pod *End, port int) (found outcome) {
	if !pod.hasProxy() || mesh.InboundBypass(pod.Pod, port) != nil {
		return found
	}
	scopes := c.world.scopesOf(ctx, pod)
	found.worsen(c.gap(ctx, surroundings.PeerAuthentication, pod.selects(), scopes...))
	for _, namespace := range scopes {
		found.worsen(c.world.checkFields(c.world.selecting(ctx, surroundings.PeerAuthentication, namespace, pod.labels())...))
	}
	if mode, node := mesh.FindSidecar(pod.Pod).Interception(); mode == "NONE" {
		found.worsen(notModeled(pod.displayName()+" has interceptionMode NONE", pod.In, node))
	}
	sidecar := c.world.sidecarOf(ctx, pod)
	for _, listener := range sidecar.Root.At("spec", "ingress").Items() {
		if number, _ := listener.At("port", "number").Int(); int(number) == port {
			found.worsen(notModeled(fmt.Sprintf("Sidecar %s has an ingress listener for port %d", nameOf(sidecar), port), sidecar, listener))
		}
	}
	if found.Answer == "" && c.world.discovers(ctx, pod.Object.Namespace) != mesh.Yes && !c.world.registryOnly(ctx, c.From) {
		return c.checkDiscovery(ctx, pod)
	}
	return found
}

// checkDiscovery returns unknown if istiod may ignore the namespace of a pod with a sidecar.
func (c *Connection) checkDiscovery(ctx context.Context, e *End) outcome {
	switch namespace := e.Object.Namespace; c.world.discovers(ctx, namespace) {
	case mesh.No:
		return notModeled(e.displayName()+" has a sidecar in a namespace that discoverySelectors leave out", e.In, e.Pod)
	case mesh.Unknown:
		return unknown(fmt.Sprintf("discoverySelectors depend on the labels of %s, which are unknown; add that Namespace with --context-file", displayNamespace(namespace)), surroundings.Object{}, nil)
	default:
		return outcome{}
	}
}

type ruleKey struct {
	service   serviceKey
	namespace string
}

// rulesFor returns the DestinationRules in a namespace whose host matches a Service.
func (t *Tracer) rulesFor(ctx context.Context, service mesh.Host, namespace string) []surroundings.Object {
	return cached(t.rules, ruleKey{serviceKey{service.Namespace, service.Name}, namespace}, func() []surroundings.Object {
		all, _ := t.state.Objects(ctx, surroundings.DestinationRule, namespace)
		return filter(all, func(rule surroundings.Object) bool {
			return service.NamedIn(namespace, rule.Root.At("spec", "host").Text())
		})
	})
}

// rulesView is cluster state without the DestinationRules for other hosts.
type rulesView struct {
	*cachedState
	tracer  *Tracer
	service mesh.Host
}

func (v rulesView) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	all, complete := v.cachedState.Objects(ctx, kind, namespace)
	if kind == surroundings.DestinationRule && len(all) > 0 {
		all = v.tracer.rulesFor(ctx, v.service, namespace)
	}
	return all, complete
}

// tlsOf is mesh.TLSOf for a client and a Service port.
func (t *Tracer) tlsOf(ctx context.Context, from *End, service mesh.Host, port int) (mesh.ClientTLS, surroundings.Knowledge) {
	return mesh.TLSOf(ctx, rulesView{t.state, t, service}, mesh.Outbound{Namespace: from.Object.Namespace, Labels: from.labels(), Service: service, Port: port})
}

func (c *Connection) clientTLS(ctx context.Context, to *destination) (mesh.ClientTLS, surroundings.Knowledge) {
	return c.world.tlsOf(ctx, c.From, to.Service, to.Port)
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
func (c *Connection) describeMismatch(outbound OutboundDecision, inbound InboundDecision, server *backend) string {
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

// transportFix returns the narrowest fix for a TLS mismatch.
func (c *Connection) transportFix(ctx context.Context, code verdict.Code, outbound OutboundDecision, to *Target, server *backend) string {
	listening := server.on(to.Number)
	switch {
	case outbound.fix != "":
		return outbound.fix
	case code == verdict.LinkPlainToStrict && outbound.Passed && (listening != nil && listening.MeshIdentity || c.needsIdentity(ctx, server, to.Number)):
		return "add a sidecar to " + c.From.displayName() // PERMISSIVE would only move the failure to a later step
	case code == verdict.LinkPlainToStrict && outbound.Passed:
		return fmt.Sprintf("add a sidecar to %s, or a PeerAuthentication for %s with portLevelMtls %d: PERMISSIVE", c.From.displayName(), server.displayName(), to.Number)
	case code == verdict.LinkPlainToStrict && surroundings.KindOf(outbound.In.Root) == surroundings.DestinationRule && outbound.In.Root.At("metadata", "namespace").Text() == c.From.Object.Namespace &&
		!strings.HasPrefix(outbound.In.Root.At("spec", "host").Text(), "*"):
		return "set tls.mode ISTIO_MUTUAL in DestinationRule " + nameOf(outbound.In)
	case code == verdict.LinkPlainToStrict:
		return "add a DestinationRule with tls.mode ISTIO_MUTUAL for " + joinServices(c.servicesWith(ctx, outbound.Wire, to, server))
	case listening != nil && listening.MeshIdentity:
		return fmt.Sprintf("let the sidecar of %s terminate Istio mTLS on port %d", server.displayName(), to.Number)
	default:
		return "add a DestinationRule with tls.mode DISABLE for " + joinServices(c.servicesWith(ctx, outbound.Wire, to, server))
	}
}

// needsIdentity reports whether a pod's AuthorizationPolicies deny the client without mTLS.
func (c *Connection) needsIdentity(ctx context.Context, server *backend, port int) bool {
	return c.world.authorizerOf(ctx, server.pod).decide(c.world.callerOf(ctx, Plain, c.From, port), c.From).Answer == mesh.No
}

// servicesWith returns the Services through which the client reaches a server with the same TLS mode.
// Each needs its own DestinationRule.
func (c *Connection) servicesWith(ctx context.Context, wire Wire, to *Target, server *backend) []mesh.Host {
	all := []mesh.Host{{Service: to.Service.Service, Namespace: to.Service.Namespace, Name: to.Service.Name}}
	for _, other := range c.world.servicesIn(ctx, to.Service.Namespace) {
		if other.Name == to.Service.Name || !slices.ContainsFunc(c.world.index.behind(other), func(b *backend) bool { return b.Server == server.Server }) {
			continue
		}
		rule, known := c.world.tlsOf(ctx, c.From, other, to.Port)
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
