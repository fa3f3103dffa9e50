package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/netpol"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// entrance is a port at which external clients reach a Gateway server.
type entrance struct {
	// pod is the gateway as a client of the Services behind it. Its Pod is nil if it is not visible.
	pod *End
	// port is the one that clients use, and target the one on which the gateway's pods listen.
	port, target int
	assumes      string
}

// workloadsOf returns the distinct workloads that serve a path's Gateway.
func (in *Ingress) workloadsOf(path *IngressPath) []*End {
	return cached(in.workloads, path.gateway.Root, func() (found []*End) {
		for _, pod := range in.pods {
			same := func(other *End) bool {
				return other.Object.Namespace == pod.Object.Namespace && other.account() == pod.account() && document.Equal(other.labels(), pod.labels())
			}
			if path.isServedBy(pod) && !slices.ContainsFunc(found, same) {
				found = append(found, asGateway(pod.In, pod.Pod, pod.Object.Namespace))
			}
		}
		if len(found) == 0 && path.isGatewayAPI() {
			return []*End{path.managedPod()}
		}
		return found
	})
}

func asGateway(in surroundings.Object, pod *document.Node, namespace string) *End {
	return &End{Object: verdict.Object{Name: "the gateway", Namespace: namespace}, In: in, Pod: pod, Proxy: mesh.Membership{Answer: mesh.Yes}, gateway: true}
}

func (w *IngressPath) isServedBy(pod *End) bool {
	if w.isGatewayAPI() {
		namespace, name, _ := strings.Cut(w.gatewayName, "/")
		return pod.Object.Namespace == namespace && pod.labels().Get(gatewayNameLabel).Text() == name
	}
	selector := w.gateway.Root.At("spec", "selector")
	return len(selector.Entries()) > 0 && surroundings.HasLabels(pod.labels(), selector)
}

// entrancesOf returns all ports at which external clients reach a path's server.
func (in *Ingress) entrancesOf(ctx context.Context, t *Tracer, path *IngressPath) []entrance {
	return cached(in.entrances, ingressServer{t, path.server}, func() (all []entrance) {
		pods := in.workloadsOf(path)
		if len(pods) == 0 {
			assumes := fmt.Sprintf("the pods of Gateway %s, which are not in these files, accept external clients on port %d", nameOf(path.gateway), path.Port)
			return []entrance{{asGateway(surroundings.Object{}, nil, ""), path.Port, path.Port, assumes}}
		}
		for _, pod := range pods {
			services := t.gatewayServices(ctx, pod)
			switch {
			case len(services) > 0:
				target := listeningPort(services, pod, path.Port)
				all = slices.Concat(all, serviceEntrances(services, pod, target), nodeEntrances(pod, target))
			case path.isGatewayAPI():
				all = append(all, entrance{pod, path.Port, path.Port, "Istio deploys Gateway " + nameOf(path.gateway) + " with its default template"})
			default:
				all = append(all, entrance{pod, path.Port, path.Port, fmt.Sprintf("the gateway's Service, which is not visible, forwards port %d to the same port of its pods", path.Port)})
				all = append(all, nodeEntrances(pod, path.Port)...)
			}
		}
		return all
	})
}

// entrancesOn returns an entrance on a port for each workload that has one.
func (in *Ingress) entrancesOn(ctx context.Context, t *Tracer, path *IngressPath, port int) []entrance {
	found := filter(in.entrancesOf(ctx, t, path), func(e entrance) bool { return e.port == port })
	return slices.CompactFunc(slices.Clone(found), func(a, b entrance) bool { return a.pod == b.pod })
}

// portOf returns the port that clients of a path are expected to use.
func (in *Ingress) portOf(ctx context.Context, path *IngressPath) int {
	if all := in.entrancesOf(ctx, in.tracer, path); len(all) > 0 && len(in.entrancesOn(ctx, in.tracer, path, path.Port)) == 0 {
		return all[0].port
	}
	return path.Port
}

func (t *Tracer) gatewayServices(ctx context.Context, pod *End) []mesh.Host {
	return filter(t.servicesIn(ctx, pod.Object.Namespace), func(service mesh.Host) bool { return surroundings.Serves(service.Service, pod.labels()) })
}

// listeningPort returns the port of a gateway's pods for a server's port (resolvePorts in pilot/pkg/model).
func listeningPort(services []mesh.Host, pod *End, number int) int {
	for _, service := range services {
		optsOut := service.Service.Root.At("metadata", "labels", "experimental.istio.io/disable-gateway-port-translation") != nil
		if port := tcpPort(service.Service, number); port != nil && !optsOut {
			return cmp.Or(workload.TargetPort(pod.Pod, port), number)
		}
	}
	return number
}

// serviceEntrances returns the Service ports and node ports that lead to a port of the gateway's
// pods, with those that need no assumption first.
func serviceEntrances(services []mesh.Host, pod *End, target int) []entrance {
	var public, private []entrance
	for _, service := range services {
		spec := service.Service.Root.Get("spec")
		for _, port := range spec.Get("ports").Items() {
			if tcpPort(service.Service, portNumber(port)) != port || workload.TargetPort(pod.Pod, port) != target {
				continue
			}
			if spec.Get("type").Text() == "LoadBalancer" || len(spec.Get("externalIPs").Items()) > 0 {
				one := entrance{pod: pod, port: portNumber(port), target: target}
				if len(spec.Get("loadBalancerSourceRanges").Items()) > 0 {
					one.assumes = "the client's address is in loadBalancerSourceRanges of Service " + service.Name
				}
				public = append(public, one)
			} else {
				private = append(private, entrance{pod, portNumber(port), target, fmt.Sprintf("a load balancer forwards port %d to Service %s, which has no external address", portNumber(port), service.Name)})
			}
			if number, set := port.Get("nodePort").Int(); set {
				public = append(public, entrance{pod: pod, port: int(number), target: target})
			}
		}
	}
	return append(public, private...)
}

// nodeEntrances returns the ports of a node that lead to a port of the gateway's pod on it.
func nodeEntrances(pod *End, target int) (all []entrance) {
	if pod.Pod.At("spec", "hostNetwork").IsTrue() {
		return []entrance{{pod: pod, port: target, target: target}}
	}
	for _, container := range pod.Pod.At("spec", "containers").Items() {
		for _, port := range container.Get("ports").Items() {
			number, _ := port.Get("containerPort").Int()
			if host, set := port.Get("hostPort").Int(); set && int(number) == target {
				all = append(all, entrance{pod: pod, port: int(host), target: target})
			}
		}
	}
	return all
}

// checkGateway adds the hop from the client to the gateway's proxy, and makes that the client of
// the hops that follow.
func (c *Connection) checkGateway(ctx context.Context, to Address) bool {
	path := c.path
	label := "Gateway " + nameOf(path.gateway)
	if foreign := path.checkManaged(); foreign.Answer != "" {
		c.record(foreign)
		return false
	}
	entrances := path.ingress.entrancesOn(ctx, c.world.Tracer, path, to.Port)
	option, decided := 0, len(entrances) == 1
	switch {
	case len(entrances) == 0:
		c.record(c.closedPort(ctx, to.Port))
		return false
	case !decided:
		if option, decided = c.world.choose(question{whether: fmt.Sprintf("for each workload of %s on port %d", label, to.Port), options: len(entrances)}); !decided {
			c.record(unknown(label+" selects several workloads with different results; pass only the one behind this address", path.gateway, path.gateway.Root.At("spec", "selector")))
			return false
		}
	}
	through := entrances[min(option, len(entrances)-1)]
	c.From = through.pod
	c.assume("the hostnames resolve to the gateway", through.assumes)
	if path.tls() != "" && path.tls() != passthrough {
		c.assume("the client uses TLS, and passes the gateway's TLS handshake")
	}
	result := outcome{Hop: Hop{Answer: mesh.Yes, Message: label + " listens on this address", In: path.gateway, Node: path.server}}
	if c.From.Pod == nil {
		result.worsen(c.checkUnseenGateway(ctx))
	} else {
		result.worsen(c.checkGatewayFirewall(ctx, through.target))
		result.worsen(c.checkGatewayPolicies(ctx, c.From, through.target))
		result.worsen(c.checkExtensions(ctx, c.From, gateway, through.target))
	}
	if path.tls() == "ISTIO_MUTUAL" {
		result.doubt(unknown(label+" requires a certificate of the mesh; ask for a client that has one", path.gateway, path.server))
	}
	result.worsen(c.checkWebServers(ctx, to.Host))
	result.worsen(c.world.checkFields(path.gateway))
	namespace, _, _ := strings.Cut(path.gatewayName, "/")
	result.worsen(c.gap(ctx, surroundings.KindOf(path.gateway.Root), sameName(path.gateway), namespace))
	return c.record(result)
}

// sameName returns a test for whether a definition is one of an object.
func sameName(object surroundings.Object) func(surroundings.Object) bool {
	return func(version surroundings.Object) bool {
		return version.Root.At("metadata", "name").Text() == object.Root.At("metadata", "name").Text()
	}
}

// closedPort explains a port that does not lead to the path's server.
func (c *Connection) closedPort(ctx context.Context, port int) outcome {
	path := c.path
	for _, pod := range path.ingress.workloadsOf(path) {
		services := c.world.gatewayServices(ctx, pod)
		if len(services) == 0 {
			continue
		}
		service := services[max(0, slices.IndexFunc(services, func(one mesh.Host) bool { return one.Service.Root.At("spec", "type").Text() == "LoadBalancer" }))]
		ports := service.Service.Root.At("spec", "ports")
		result := outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNoPort, Message: "its ports are " + strs.Join(ports.Items(), ", ", describePort), In: service.Service, Node: ports},
			because: fmt.Sprintf("Service %s of the gateway has no port %d", nameOf(service.Service), port), fix: fmt.Sprintf("add port %d to Service %s", port, nameOf(service.Service)),
		}
		if tcpPort(service.Service, port) != nil {
			result.because = fmt.Sprintf("port %d of Service %s does not lead to the server of Gateway %s", port, nameOf(service.Service), nameOf(path.gateway))
			result.fix = fmt.Sprintf("set its targetPort to %d", listeningPort(services, pod, path.Port))
		} else if open := path.ingress.entrancesOf(ctx, c.world.Tracer, path); len(open) > 0 {
			result.fix = fmt.Sprintf("connect to port %d, or %s", open[0].port, result.fix)
		}
		if !c.world.Live {
			c.assume("the gateway has no other Service")
		}
		result.doubt(c.gap(ctx, surroundings.Service, func(version surroundings.Object) bool { return surroundings.Serves(version, pod.labels()) }, pod.Object.Namespace))
		return result
	}
	return unknown(fmt.Sprintf("nothing shows that port %d leads to Gateway %s; add its pods and Service with --context-file", port, nameOf(path.gateway)), path.gateway, path.server)
}

// checkGatewayFirewall evaluates the ingress NetworkPolicies of the gateway's pods.
func (c *Connection) checkGatewayFirewall(ctx context.Context, port int) outcome {
	result := c.allow(ctx, c.From, netpol.Ingress, &netpol.Peer{External: true}, netpol.Port{Number: port, Protocol: "TCP", Pod: c.From.Pod}, "external clients")
	if result.Answer == mesh.No {
		c.assume("the network plugin enforces NetworkPolicies")
		result.doubt(c.firewallDoubt(ctx, c.From))
	}
	return result
}

// checkGatewayPolicies evaluates the AuthorizationPolicies of a gateway's pods for a client without
// a mesh identity.
func (c *Connection) checkGatewayPolicies(ctx context.Context, pod *End, port int) outcome {
	policies := c.world.gatewayAuthorizer(ctx, pod)
	decided := policies.decide(&caller{port: port}, &End{Called: "an external client"})
	result := outcome{Hop: Hop{Answer: decided.Answer, Code: decided.Code, Message: decided.Because, In: decided.In, Node: decided.Node}}
	if result.Answer == mesh.No {
		result.because, result.Message = decided.Because, "AuthorizationPolicy "+nameOf(decided.In)
		if decided.Code == verdict.LinkNotAllowed {
			result.because = fmt.Sprintf("%s does not allow external clients on port %d of the gateway", result.Message, port)
			result.fix = fmt.Sprintf("in an AuthorizationPolicy that selects the gateway, add a rule with \"%d\" in to.operation.ports", port)
		} else if hasHTTPConditions(decided.Node) {
			result.fix = "in " + result.Message + ", add the ports of your HTTP servers to to.operation.ports"
		}
		result.doubt(c.partial(ctx, decided.In, pod.Object.Namespace))
	}
	result.doubt(policies.doubt)
	// A policy that is missing cannot undo a DENY.
	if gap := c.gap(ctx, surroundings.AuthorizationPolicy, pod.selects(), c.world.scopesOf(ctx, pod)...); result.Code != verdict.LinkDenied {
		result.doubt(gap)
	}
	return result
}

// checkUnseenGateway returns unknown if the input speaks against the assumption that a gateway
// whose pods are not visible accepts the client.
func (c *Connection) checkUnseenGateway(ctx context.Context) outcome {
	selector := c.path.gateway.Root.At("spec", "selector")
	if c.world.Live && len(selector.Entries()) > 0 {
		return unknown("no visible pod matches the selector of Gateway "+nameOf(c.path.gateway)+"; compare it with the labels of the gateway's pods", c.path.gateway, selector)
	}
	pod := document.View(document.View(document.View(selector.Entries()...).WithKey("labels")).WithKey("metadata"))
	for _, namespace := range c.world.state.NamespacesWith(surroundings.AuthorizationPolicy, "") {
		decided := c.world.authorizerOf(ctx, asGateway(surroundings.Object{}, pod, namespace)).decide(&caller{port: c.path.Port}, c.From)
		if decided.Answer != mesh.Yes && decided.In.Root != nil && len(requiredLabels(decided.In).Entries()) > 0 {
			return unknown("AuthorizationPolicy "+nameOf(decided.In)+" may block external clients at the gateway; add the gateway's pods with --context-file", decided.In, decided.Node)
		}
	}
	return outcome{}
}
