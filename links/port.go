package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

func portNumber(port *document.Node) int {
	number, _ := port.Get("port").Int()
	return int(number)
}

// tcpPort returns a Service's entry for a TCP port, or nil.
func tcpPort(service surroundings.Object, port int) *document.Node {
	for _, entry := range service.Root.At("spec", "ports").Items() {
		if portNumber(entry) == port && cmp.Or(entry.Get("protocol").Text(), "TCP") == "TCP" {
			return entry
		}
	}
	return nil
}

// IsDatagramPort reports whether a Service has a port, but not for TCP.
func IsDatagramPort(service surroundings.Object, port int) bool {
	return tcpPort(service, port) == nil && slices.ContainsFunc(service.Root.At("spec", "ports").Items(), func(entry *document.Node) bool { return portNumber(entry) == port })
}

// port adds the hop that maps the client's port to one on each pod.
func (c *Connection) port(ctx context.Context, to *destination) bool {
	if to.direct {
		c.chooseHeadless(ctx, to)
	}
	routing := c.reroute(ctx, to)
	if routing.Answer == mesh.No || routing.stops {
		c.record(routing.outcome)
		return false
	}
	result := c.mapPort(to)
	if result.Answer == mesh.Yes {
		c.Server, c.Port, to.Number, c.reached = to.pods[0].Server, to.numbers[0], to.numbers[0], to.pods
		c.noteProtocol(c.Port)
		result.Message = routing.via + result.Message
		result.worsen(c.checkPortProtocol(ctx, to))
	}
	certain := result.Answer == mesh.Yes || to.Number != 0
	result.worsen(routing.outcome)
	result.worsen(c.world.checkFields(to.Service.Service))
	return c.record(result) && certain
}

// chooseHeadless sets the Service by which the client's proxy knows a pod's IP address: any visible
// headless Service with the port, whichever name the client used.
func (c *Connection) chooseHeadless(ctx context.Context, to *destination) {
	knows := func(service mesh.Host) bool {
		if !surroundings.Headless(service.Service) || tcpPort(service.Service, to.Port) == nil {
			return false
		}
		_, hidden := c.world.hidden(ctx, c.From, &Target{Service: service, Port: to.Port})
		return !hidden
	}
	if !c.From.hasProxy() || knows(to.Service) {
		return
	}
	services := c.world.servicesOf(ctx, to.pods[0])
	if at := slices.IndexFunc(services, knows); at >= 0 {
		to.Service = services[at]
	} else if !surroundings.Headless(to.Service.Service) {
		to.Service = mesh.Host{}
	}
}

// mapPort sets the port on each pod, and removes the pods that do not have a named one.
func (c *Connection) mapPort(to *destination) outcome {
	service, ports := to.Service.Service, to.Service.Service.Root.At("spec", "ports")
	to.servicePort = tcpPort(service, to.Port)
	ok := outcome{Hop: Hop{Answer: mesh.Yes, Message: strconv.Itoa(to.Port), In: service, Node: to.servicePort}}
	if to.direct {
		to.numbers = slices.Repeat([]int{to.Port}, len(to.pods))
		if to.servicePort == nil {
			ok.Message = fmt.Sprintf("the client connects directly to port %d of the pods", to.Port)
		} else if workload.TargetPort(to.pods[0].Pod, to.servicePort) == 0 {
			return unknown(fmt.Sprintf("no container has the targetPort %s, so the Service may have no endpoints; use a number", to.servicePort.Get("targetPort").Text()), service, to.servicePort)
		}
		return ok
	}
	if to.servicePort == nil {
		failure := outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNoPort, Message: "its ports are " + strs.Join(ports.Items(), ", ", describePort), In: service, Node: ports},
			because: fmt.Sprintf("Service %s has no port %d", to.Service.Name, to.Port), fix: fmt.Sprintf("use a port of Service %s, or add port %d to it", to.Service.Name, to.Port),
		}
		if IsDatagramPort(service, to.Port) {
			failure.because, failure.fix = fmt.Sprintf("port %d of Service %s is not a TCP port", to.Port, to.Service.Name), "set its protocol to TCP"
		}
		return failure
	}
	first := to.pods[0]
	if to.pods = filter(to.pods, func(b *backend) bool { return workload.TargetPort(b.Pod, to.servicePort) != 0 }); len(to.pods) == 0 {
		target := to.servicePort.Get("targetPort")
		return outcome{
			Hop:     Hop{Answer: mesh.No, Code: verdict.LinkNoEndpoints, Message: "targetPort " + target.Text(), In: service, Node: cmp.Or(target, to.servicePort)},
			because: fmt.Sprintf("port %d of Service %s has no endpoints, because no container of %s has a port named %s", to.Port, to.Service.Name, first.displayName(), target.Text()),
			fix:     "set targetPort to the listener's port number",
		}
	}
	c.skipOtherPods(to)
	for _, b := range to.pods {
		to.numbers = append(to.numbers, workload.TargetPort(b.Pod, to.servicePort))
	}
	if to.numbers[0] != to.Port {
		ok.Message += fmt.Sprintf(" maps to target port %d", to.numbers[0])
	}
	return ok
}

// skipOtherPods removes the other pods of an operator's cluster that a Service selects along with the
// brokers, as Koperator's does with its controllers. A refused bootstrap connection is retried.
func (c *Connection) skipOtherPods(to *destination) {
	listens := func(b *backend) bool { return b.on(workload.TargetPort(b.Pod, to.servicePort)) != nil }
	at := slices.IndexFunc(to.pods, func(b *backend) bool { return b.Broker && listens(b) })
	if at < 0 || c.broker != nil {
		return
	}
	kept := filter(to.pods, func(b *backend) bool { return b.Broker || listens(b) || b.Object != to.pods[at].Object })
	if len(kept) < len(to.pods) {
		to.pods = kept
		c.assume(fmt.Sprintf("the client retries when Service %s sends it to a pod that is no broker, and does not listen on port %d", to.Service.Name, to.Port))
	}
}

func describePort(port *document.Node) string {
	if protocol := port.Get("protocol").Text(); protocol != "" && protocol != "TCP" {
		return strconv.Itoa(portNumber(port)) + "/" + protocol
	}
	return strconv.Itoa(portNumber(port))
}

func isHTTP(port *document.Node) bool {
	protocol, _ := mesh.ProtocolOf(port)
	return port != nil && mesh.KindOfProtocol(protocol) == "http"
}

// checkPortProtocol checks that no proxy parses Kafka or ZooKeeper traffic as HTTP.
func (c *Connection) checkPortProtocol(ctx context.Context, to *destination) outcome {
	first := to.pods[0]
	if first.on(to.Number).protocol() == OtherProtocol {
		return outcome{}
	}
	intercepts := c.withMode(ctx, first.pod).Proxy.Answer
	if mesh.InboundBypass(first.Pod, to.Number) != nil {
		// HBONE reaches the sidecar on an excluded port too.
		if intercepts = mesh.All(intercepts, c.From.Proxy.In(mesh.AmbientMode)); intercepts == mesh.Yes {
			intercepts = c.asServer(ctx, first.pod).hboneSupport(ctx, c.world.state).Sent
		}
	}
	services := c.world.servicesOf(ctx, first)
	declaring := func(http bool) int {
		return slices.IndexFunc(services, func(service mesh.Host) bool {
			return slices.ContainsFunc(service.Service.Root.At("spec", "ports").Items(), func(port *document.Node) bool {
				return isHTTP(port) == http && workload.TargetPort(first.Pod, port) == to.Number
			})
		})
	}
	if !isHTTP(to.servicePort) {
		if other := declaring(true); other >= 0 && intercepts != mesh.No {
			return unknown(fmt.Sprintf("Service %s declares port %d of the same pods as HTTP, and their sidecar follows only one Service; set appProtocol: tcp there", services[other].Name, to.Number),
				services[other].Service, services[other].Service.Root.At("spec", "ports"))
		}
		return outcome{}
	}
	// A client's proxy passes other protocols through the HTTP listener of a headless Service.
	client := mesh.No
	if !c.From.gateway && !to.direct && !c.world.isHidden(ctx, c.From, &to.Target) {
		client = mesh.All(c.From.Proxy.Answer, c.captured(ctx, to).Answer)
	}
	if intercepts == mesh.Yes && declaring(false) >= 0 {
		intercepts = mesh.Unknown
	}
	protocol, _ := mesh.ProtocolOf(to.servicePort)
	result := outcome{
		Hop: Hop{
			Answer: mesh.All(mesh.Not(client), mesh.Not(intercepts)), Code: verdict.LinkHTTP, In: to.Service.Service, Node: to.servicePort,
			Message: cmp.Or(to.servicePort.Get("appProtocol").Text(), to.servicePort.Get("name").Text()),
		},
		because: fmt.Sprintf("Istio treats port %d of Service %s as %s", to.Port, to.Service.Name, protocol), fix: fmt.Sprintf("set appProtocol: tcp for port %d of Service %s", to.Port, to.Service.Name),
	}
	if result.Answer == mesh.Unknown {
		result.Code, result.Message = "", result.because+" if a sidecar handles it; "+result.fix
	}
	return result
}
