package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/network/entrypoint"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// askCluster follows a message about a value that only the cluster has.
const askCluster = "run can-connect against the cluster, without -f"

// externalClient returns a client that connects to pods without a proxy in between.
func externalClient() *End {
	return &End{Object: Outside, Called: "an external client", Proxy: mesh.Membership{Answer: mesh.No, Ambient: mesh.No}}
}

// enterDirectly adds all hops if an address belongs to an entry point or a port-forward, and reports whether
// it does. path is the gateway path that would take the address otherwise, or nil.
func (in *Ingress) enterDirectly(ctx context.Context, c *Connection, path *IngressPath, to Address) bool {
	if isServiceName(to.Host) {
		return in.stop(c, outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNoService, Message: to.Host},
			because: to.Host + " cannot be resolved outside the cluster", fix: "connect to a gateway, load balancer or node port; can-connect without arguments lists them",
		})
	}
	found, exact := in.candidates(ctx, c.world.Tracer, to)
	if path != nil && !outranks(found, exact, path, to) {
		return false
	}
	if !exact {
		if gap := c.exposureGap(ctx); gap.Answer != "" && c.world.open != nil {
			return in.stop(c, gap)
		}
		if closed := in.closedLoadBalancer(ctx, c, to); closed.Answer != "" {
			return in.stop(c, closed)
		}
	}
	if len(found) == 0 {
		return workload.IsLoopback(to.Host) && in.portForward(ctx, c, to)
	}
	option, decided := 0, len(found) == 1
	if !decided {
		if option, decided = c.world.choose(question{whether: "for each Service that may have the address " + c.To, options: len(found)}); !decided {
			return in.stop(c, unknown(fmt.Sprintf("%s may belong to %s, with different results; use an address that a Service declares or a broker advertises, or %s",
				c.To, listSome(found, (*entryPoint).String), askCluster), surroundings.Object{}, nil))
		}
	}
	e := found[min(option, len(found)-1)]
	in.enterAt(ctx, c, e, to, c.checkAssigned(e, to))
	return true
}

// outranks reports whether entry points have a better claim to an address than a gateway path.
func outranks(found []*entryPoint, exact bool, path *IngressPath, to Address) bool {
	named := path.matchLength(to.Host) > len("*")
	switch {
	case len(found) == 0, named:
		return false
	case exact:
		return !found[0].RoutesByName()
	default:
		return found[0].Port != 0 && slices.ContainsFunc(found[0].pods, func(b *backend) bool { return b.advertises(found[0].listenerOf(b), to) }) && !path.lists(to.Host)
	}
}

// stop ends a connection at its first hop.
func (in *Ingress) stop(c *Connection, o outcome) bool {
	c.path = &IngressPath{ingress: in, direct: true}
	c.record(o)
	c.conclude()
	c.From = &End{Object: Outside}
	return true
}

// exposureGap returns unknown if a Service that may expose the servers was not read, or has conflicting
// definitions.
func (c *Connection) exposureGap(ctx context.Context) outcome {
	return c.gap(ctx, surroundings.Service, func(version surroundings.Object) bool {
		return len(entrypoint.OfService(mesh.Host{Service: version})) > 0
	}, c.world.serverNamespaces()...)
}

// closedLoadBalancer fails an address whose host is a load balancer of the servers that lacks the port.
func (in *Ingress) closedLoadBalancer(ctx context.Context, c *Connection, to Address) outcome {
	same := filter(in.entryPoints(ctx, c.world.Tracer), func(e *entryPoint) bool { return e.Kind == entrypoint.LoadBalancer && e.Has(to.Host) })
	at := slices.IndexFunc(same, (*entryPoint).isForKafka)
	// k3s and some others use the nodes' addresses, which have the node ports too.
	if at < 0 || entrypoint.IsNodePort(to.Port) || slices.ContainsFunc(same, func(e *entryPoint) bool { return e.Port == to.Port }) {
		return outcome{}
	}
	e := same[at]
	c.assume("no other Service shares the address " + to.Host)
	return outcome{
		Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNoPort, Message: "its ports are " + strs.Join(e.Service.Service.Root.At("spec", "ports").Items(), ", ", describePort), In: e.In, Node: e.Node},
		because: fmt.Sprintf("%s has no port %d", e, to.Port), fix: fmt.Sprintf("connect to port %d", e.Port),
	}
}

// checkAssigned returns unknown if only the cluster can tell whether an entry point has an address.
func (c *Connection) checkAssigned(e *entryPoint, to Address) outcome {
	switch {
	case e.Port == 0:
		c.assume(fmt.Sprintf("node port %d is not that of another application", to.Port))
		return unknown(fmt.Sprintf("Kubernetes assigns %s, which may not be %d; set nodePort, or %s", e, to.Port, askCluster), e.In, e.Node)
	case e.Has(to.Host), to.Host == workload.NodeIPHost:
	case workload.IsLoopback(to.Host):
		c.assume("the cluster publishes its ports on localhost, as Docker Desktop does")
	case e.Kind == entrypoint.NodePort && topology.IsIP(to.Host):
		c.assume("the IP addresses are those of nodes")
	case e.Kind == entrypoint.NodePort:
		c.assume("the hostnames resolve to nodes")
	case e.Kind == entrypoint.Route:
		return unknown(fmt.Sprintf("OpenShift assigns the host of %s, which may not be %s; set it in the listener's configuration", e, to.Host), e.In, e.Node)
	case topology.IsIP(to.Host) && len(e.Hosts) > 0:
		return unknown(fmt.Sprintf("%s is %s, which may not resolve to %s; use that name", e, e.Hosts[0], to.Host), e.In, e.Node)
	case topology.IsIP(to.Host):
		return unknown(fmt.Sprintf("the cluster assigns the address of %s, which may not be %s; set loadBalancerIP, or %s", e, to.Host, askCluster), e.In, e.Node)
	case len(e.Names) > 0:
		return unknown(fmt.Sprintf("external-dns names %s %s, and nothing shows that %s resolves to it; use that name, or add this one to the annotation", e, e.Names[0], to.Host), e.In, e.Node)
	default:
		c.assume("each hostname resolves to the " + string(e.Kind) + " of its Service")
	}
	return outcome{}
}

// enterAt adds all hops of a connection through an entry point. doubt is set if it may not have the address.
func (in *Ingress) enterAt(ctx context.Context, c *Connection, e *entryPoint, to Address, doubt outcome) {
	c.path, c.From = &IngressPath{ingress: in, direct: true, entry: e}, externalClient()
	c.assume(e.Assumes)
	result := outcome{Hop: Hop{Answer: mesh.Yes, Message: e.String(), In: e.In, Node: e.Node}}
	switch {
	case e.RoutesByName():
		result.worsen(c.checkRouter(ctx, e, to))
	case e.Unmodeled != "":
		result = unknown(fmt.Sprintf("Service %s has the annotation %s, which is not evaluated", e.Service.Name, e.Unmodeled), e.In, e.Node)
	case e.Kind == entrypoint.LoadBalancer && c.world.Live && e.Service.Service.Root.At("status", "loadBalancer", "ingress") == nil:
		result = unknown(e.String()+" has no address yet; see the Service's events", e.In, e.Node)
	default:
		c.assume("no firewall outside the cluster blocks the client")
	}
	result.worsen(doubt)
	if !c.record(result) {
		c.Server, c.Protocol = e.pods[0].Server, Kafka
	} else if found := c.resolveService(ctx, e.Service, e.ServicePort, outcome{}); found != nil {
		found.byIP = true
		c.arrive(ctx, found)
		c.checkBrokerPath(ctx)
		c.adaptFailure(ctx, e)
	}
	for i := range c.Hops { // a probe only runs in a pod
		c.Hops[i].Message = strings.Replace(c.Hops[i].Message, "use --probe", "test it with a Kafka client", 1)
	}
	c.conclude()
	c.From = &End{Object: Outside}
}

// checkRouter checks the proxy that routes a hostname to a Service, and makes it the client of the hops that
// follow.
func (c *Connection) checkRouter(ctx context.Context, e *entryPoint, to Address) outcome {
	class := e.Class.Text()
	c.From.Called = map[entrypoint.Kind]string{entrypoint.Ingress: "the ingress controller", entrypoint.Route: "the router", entrypoint.TLSRoute: "the gateway"}[e.Kind]
	c.assume(fmt.Sprintf("the hostnames resolve to %s, which listens on port %d", c.From.Called, to.Port))
	switch {
	case e.Kind == entrypoint.TLSRoute:
		return unknown(e.String()+" is not in these files; "+askCluster, e.In, e.Node)
	case e.Kind == entrypoint.Route:
		return outcome{}
	case class == cmp.Or(c.world.state.Mesh(ctx).Config.Get("ingressClass").Text(), "istio"):
		c.assume("no Gateway outside these files routes the hostnames")
		return outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkGatewayTLS, Message: "ingress class " + class, In: e.In, Node: e.Class},
			because: "a listener of type ingress needs TLS passthrough, which Istio does not offer for an Ingress of class " + class,
			fix:     "route each of the listener's hosts to its Service with a Gateway in tls.mode PASSTHROUGH and a VirtualService, or set class to that of an ingress controller with TLS passthrough",
		}
	}
	var controllers []*End
	for _, pod := range c.path.ingress.pods {
		nginx := entrypoint.ReadNginx(pod.Pod)
		switch {
		case nginx == nil, class != nginx.Class:
		case !nginx.Passthrough:
			return outcome{
				Hop:     Hop{Answer: mesh.No, Code: verdict.LinkGatewayTLS, Message: pod.displayName(), In: pod.In, Node: nginx.Arguments},
				because: "a listener of type ingress needs TLS passthrough, which " + pod.displayName() + " does not enable",
				fix:     "add --enable-ssl-passthrough to the arguments of " + pod.displayName() + "; it then applies to each Ingress with the ssl-passthrough annotation",
			}
		default:
			controllers = append(controllers, pod)
		}
	}
	switch {
	case len(controllers) > 0:
		c.From = c.withMode(ctx, controllers[0])
	case class != "" && !strings.Contains(class, "nginx"):
		return unknown("the listener needs TLS passthrough, and no known ingress-nginx has the class "+class+"; add its Deployment with --context-file, or check your controller's documentation", e.In, e.Class)
	default:
		c.assume("the ingress controller, which is not visible, has TLS passthrough enabled")
	}
	return outcome{}
}

// adaptFailure corrects a failure whose reason or fix is meant for a client in the cluster.
func (c *Connection) adaptFailure(ctx context.Context, e *entryPoint) {
	hop := &c.Hops[len(c.Hops)-1]
	if hop.Answer != mesh.No || c.From.Object != Outside || hop.Name == "address" || len(c.reached) == 0 {
		return
	}
	b, listening := c.reached[0], c.Server.on(c.Port)
	if e.RoutesByName() && slices.Contains([]string{"network", "TLS", "policy"}, hop.Name) {
		// The proxy is a pod, whose labels and sidecar may let it in.
		hop.Answer, hop.Code, hop.Message = mesh.Unknown, "", fmt.Sprintf("%s admits only some pods, and those of %s are not visible; ask for them as the client, with the address %s:%d",
			b.displayName(), c.From.Called, strings.TrimSuffix(e.Service.Name+"."+e.Service.Namespace, "."), e.ServicePort)
		c.Because, c.Fix = "", ""
		return
	}
	var steps []string
	switch hop.Code {
	case verdict.LinkPlainToStrict:
		c.Because = fmt.Sprintf("%s requires Istio mTLS on port %d, which an external client cannot use", b.displayName(), c.Port)
		steps = append(steps, fmt.Sprintf("set portLevelMtls \"%d\": {mode: PERMISSIVE} in a PeerAuthentication that selects %s", c.Port, b.displayName()))
		if !c.needsIdentity(ctx, b, c.Port) {
			break
		}
		fallthrough
	case verdict.LinkNotAllowed:
		steps = append(steps, fmt.Sprintf("add a rule with only \"%d\" in to.operation.ports to an AuthorizationPolicy that selects %s", c.Port, b.displayName()))
	case verdict.LinkNetworkPolicy:
		steps = append(steps, strings.Replace(c.Fix, externalRange, "an ipBlock with the clients' and the nodes' addresses", 1))
	case verdict.LinkIdentityRejected:
	default:
		return
	}
	// Opening the port would admit anyone, or only move the failure.
	if listening == nil || listening.MeshIdentity || listening.SASL != mesh.Yes && listening.Certificate != mesh.Yes || whyInternal(ctx, c.world.state, b, listening) != "" {
		c.Fix = "expose a listener that authenticates its clients and advertises external addresses, and admit them only on its port; or use a gateway"
		return
	}
	c.Fix = strings.Join(steps, ", and ")
}

// listSome formats the first few items.
func listSome[T any](items []T, format func(T) string) string {
	const named = 3
	if len(items) <= named {
		return strs.Join(items, ", ", format)
	}
	return fmt.Sprintf("%s or %d more", strs.Join(items[:named], ", ", format), len(items)-named)
}
