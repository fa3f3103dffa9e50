package links

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// policy evaluates the AuthorizationPolicies of each pod and adds the worst result as a hop.
func (c *Connection) policy(ctx context.Context, to *destination) bool {
	var worst outcome
	for i, b := range to.pods {
		pod, port := c.withSidecar(b.pod), to.numbers[i]
		if !pod.hasProxy() || mesh.InboundBypass(pod.Pod, port) != nil {
			worst.worsen(outcome{Hop: Hop{Answer: mesh.Yes, Message: "no proxy enforces policies on this port"}})
			continue
		}
		one := c.authorize(ctx, to, to.sent[i], pod, port)
		// Extensions are checked here, because they can reject a connection but not make a TLS mismatch work.
		one.worsen(c.checkExtensions(ctx, pod, inbound, port))
		worst.worsen(one)
	}
	return c.record(worst)
}

// authorize evaluates the AuthorizationPolicies of one pod.
func (c *Connection) authorize(ctx context.Context, to *destination, sent OutboundDecision, pod *End, port int) outcome {
	policies := c.world.authorizerOf(ctx, pod)
	client := c.world.callerOf(ctx, sent.Wire, c.From, port)
	client.http = isHTTP(to.servicePort) && c.Protocol == OtherProtocol
	if protocol, _ := mesh.ProtocolOf(to.servicePort); policies.hasHTTP && protocol == mesh.Sniffed && c.Protocol == OtherProtocol {
		option, decided := c.world.choose(question{whether: "whether or not the client speaks HTTP", options: 2})
		if client.http = option == 0; !decided {
			return unknown(fmt.Sprintf("the policies have HTTP conditions, and port %d of Service %s declares no protocol; set its appProtocol", to.Port, to.Service.Name), to.Service.Service, to.servicePort)
		}
	}
	decided := policies.decide(client, c.From)
	if with := *client; sent.Wire == Unseen { // the result is only certain if it is the same with and without mTLS
		if with.authenticated = true; policies.decide(&with, c.From).Answer != decided.Answer {
			return unknown("depends on the TLS mode", surroundings.Object{}, nil)
		}
	}
	result := outcome{Hop: Hop{Answer: decided.Answer, Code: decided.Code, Message: decided.Because, In: decided.In, Node: decided.Node}}
	if result.Answer == mesh.No {
		result.because, result.Message = decided.Because, "AuthorizationPolicy "+nameOf(decided.In)
		result.fix = c.policyFix(ctx, decided, sent, pod, port)
		result.doubt(c.partial(ctx, decided.In, pod.Object.Namespace))
	}
	if result.Answer != mesh.Yes && pod.Proxy.Answer == mesh.Unknown {
		return unknown("depends on whether "+pod.displayName()+" has a sidecar", surroundings.Object{}, nil)
	}
	result.doubt(policies.doubt)
	// A policy that is missing cannot undo a DENY.
	if gap := c.gap(ctx, surroundings.AuthorizationPolicy, pod.selects(), c.world.scopesOf(ctx, pod)...); result.Code != verdict.LinkDenied {
		result.doubt(gap)
	}
	return result
}

// policyFix returns the narrowest change that makes the policies admit the client.
func (c *Connection) policyFix(ctx context.Context, decided Decision, sent OutboundDecision, pod *End, port int) string {
	label := "AuthorizationPolicy " + nameOf(decided.In)
	switch {
	case decided.Code == verdict.LinkDenied && hasHTTPConditions(decided.Node):
		return "in " + label + ", add the ports of your HTTP servers to to.operation.ports"
	case decided.Code == verdict.LinkDenied:
		return ""
	case sent.Wire == Mutual:
		domain, _ := mesh.TrustDomain(ctx, mesh.FindSidecar(c.From.Pod), c.world.state)
		if len(requiredLabels(decided.In).Entries()) == 0 { // a rule there would apply to all pods
			label = "a new AuthorizationPolicy that selects " + pod.displayName()
		}
		return fmt.Sprintf("in %s, add a rule with %s/%s in from.source.principals and \"%d\" in to.operation.ports", label, domain, c.From.Account(), port)
	case c.world.authorizerOf(ctx, pod).decide(c.world.callerOf(ctx, Mutual, c.From, port), c.From).Answer != mesh.Yes:
		return ""
	default:
		return c.identityFix(sent)
	}
}

// identityFix returns the change that makes the client use Istio mTLS.
func (c *Connection) identityFix(sent OutboundDecision) string {
	switch {
	case sent.fix != "":
		return sent.fix
	case c.From.Sidecar() == mesh.No:
		return "add a sidecar to " + c.From.displayName()
	default:
		return "make the client's proxy use Istio mTLS: " + sent.Because
	}
}
