package links

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/proxyheader"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// checkIdentity checks that a listener with mesh identity gets the header that names the client.
func (c *Connection) checkIdentity(ctx context.Context, b *backend, listening *ListeningPort, sent OutboundDecision) outcome {
	if !listening.MeshIdentity {
		return outcome{}
	}
	failure := outcome{Hop: Hop{Answer: mesh.No, Code: verdict.LinkIdentityRejected, Message: "mesh identity rejects the client", In: b.config(), Node: b.config().Root}}
	uses := "listener " + listening.Name + " uses mesh identity, but "
	version := mesh.FindSidecar(b.pod.Pod).Version()
	switch {
	case c.withMode(ctx, b.pod).Proxy.Mode() == mesh.AmbientMode:
		failure.because = uses + b.displayName() + " is in ambient mode, where no sidecar sends the identity header"
		failure.fix = fmt.Sprintf("give %s a sidecar with the label %s: \"true\"", b.displayName(), mesh.InjectLabel)
	case !listening.Labeled:
		failure.because, failure.fix = uses+"the pod lacks the label "+identity.Label(listening.Number), "let Sluice configure the pod, or add that label"
	case sent.Wire == Unseen:
		return unknown("depends on the TLS mode", surroundings.Object{}, nil)
	case c.From.Proxy.Mode() == mesh.NoMesh:
		failure.because, failure.fix = uses+"the client has no sidecar", "inject a sidecar into the client"
	case !sent.Wire.Authenticates():
		failure.because, failure.fix = uses+"the client does not use Istio mTLS: "+sent.Because, c.identityFix(sent)
	case sent.Wire == HBONE && identity.TooOldForHBONE(version):
		failure.because = uses + "its sidecar, Istio " + version + ", does not pass the identity of ambient clients"
		failure.fix = "upgrade Istio to " + identity.LeastHBONEIstio + " or later, and restart the brokers"
	default:
		return c.checkHeader(ctx, b, listening.Number, sent.Wire, uses, failure)
	}
	return failure
}

// checkHeader checks that the pod's sidecar sends the header. It completes failure, whose cause
// starts with uses, if it does not.
func (c *Connection) checkHeader(ctx context.Context, b *backend, port int, wire Wire, uses string, failure outcome) outcome {
	receiver, over := c.world.receiverOf(ctx, b), proxyheader.MutualTLS
	if wire == HBONE {
		over = proxyheader.HBONE
	}
	obstacles := receiver.Check(ctx, port, over)
	switch worst := obstacles.Worst(proxyheader.Unread); {
	case worst == nil:
	case worst.Certainty != proxyheader.Certain:
		return unknown("the identity header may not reach the listener: "+worst.String(), worst.In, worst.At)
	case worst.Code == verdict.PrincipalNoFilter:
		failure.because, failure.fix = uses+"EnvoyFilter "+worst.Filter+" does not exist", fmt.Sprintf("add %d to identity.ports in Sluice's settings", port)
		if worst.Filter == identity.HBONEFilterName(port) {
			failure.fix = fmt.Sprintf("upgrade Sluice, with %d in identity.ports", port)
		}
		return failure
	default:
		failure.because, failure.fix = uses+worst.Because, worst.Fix
		if worst.In.Root != nil {
			failure.In, failure.Node = worst.In, worst.At
		}
		return failure
	}
	// The filter for HBONE comes last, and is installed with the other.
	if last := len(obstacles) - 1; last >= 0 && obstacles[last].Filter != "" {
		c.assume("Sluice's EnvoyFilter " + obstacles[last].Filter + " is installed")
	}
	return outcome{}
}

// receiverOf returns a pod as a receiver of the identity header.
func (t *Tracer) receiverOf(ctx context.Context, b *backend) *proxyheader.Receiver {
	return cached(t.receivers, b, func() *proxyheader.Receiver {
		receiver := &proxyheader.Receiver{State: t.state, Pod: b.pod.Pod, Namespace: b.Object.Namespace, AllFilters: t.Live}
		for _, service := range t.servicesOf(ctx, b) {
			receiver.Services = append(receiver.Services, service.Service)
		}
		receiver.AllServices = len(receiver.Services) > 0 && t.state.isComplete(ctx, surroundings.Service, b.Object.Namespace)
		return receiver
	})
}
