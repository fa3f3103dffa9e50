package links

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/proxyconfig"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Capture is whether a client's connection is redirected to its sidecar, if it has one.
type Capture struct {
	Answer mesh.Answer
	// Because is a clause that explains no or unknown, Fix makes it yes, and Node is the deciding field.
	Because, Fix string
	Node         *document.Node
}

// Captured reports whether a connection to a port is redirected to the pod's sidecar. container is
// nil if any may connect. For address and external, see mesh.Ranges.Holds.
func (e *End) Captured(config surroundings.Mesh, container *document.Node, port int, address netip.Addr, external bool) Capture {
	name := e.displayName()
	answer, node := mesh.Captures(e.Pod, config, port, address, external)
	result := Capture{Answer: answer, Node: node}
	switch {
	case answer == mesh.Yes:
	case node != nil && node == mesh.OutboundBypass(e.Pod, port):
		result.Because, result.Fix = fmt.Sprintf("%s excludes port %d from its proxy", name, port), fmt.Sprintf("remove %d from excludeOutboundPorts of %s", port, name)
	case strings.ContainsAny(node.Text(), "./*") && node.Key != mesh.ProxyConfigAnnotation || node.Text() == "" && node != e.Pod:
		result.Because = fmt.Sprintf("the outbound IP ranges of %s (%s) keep the connection from its proxy", name, cmp.Or(node.Text(), "none"))
		result.Fix = fmt.Sprintf("change the outbound IP ranges of %s so that its proxy handles the addresses of pods and Services", name)
		if answer == mesh.Unknown {
			result.Because = fmt.Sprintf("the outbound IP ranges of %s (%s) decide whether the connection passes through its proxy, and the address is unknown; ask the cluster instead of files", name, node.Text())
		}
	default:
		result.Because, result.Fix = name+" has interceptionMode NONE, so nothing is redirected to its proxy", "remove interceptionMode NONE from "+name
	}
	if answer == mesh.No {
		return result
	}
	if user := e.runsAsProxy(container); user.Answer != mesh.Yes {
		return user
	}
	return result
}

// runsAsProxy returns no if a container has the proxy's user or group, whose traffic is not redirected.
func (e *End) runsAsProxy(container *document.Node) Capture {
	containers := []*document.Node{container}
	if container == nil {
		containers = filter(e.Pod.At("spec", "containers").Items(), func(one *document.Node) bool { return !mesh.IsInjected(one) })
	}
	exempt := filter(containers, func(one *document.Node) bool { return workload.RunsAsProxy(e.Pod, one) != nil })
	if len(exempt) == 0 {
		return Capture{Answer: mesh.Yes}
	}
	node := workload.RunsAsProxy(e.Pod, exempt[0])
	result := Capture{
		Answer: mesh.No, Node: node, Because: fmt.Sprintf("%s has %s 1337, whose traffic bypasses the proxy", e.displayName(), node.Key),
		Fix: fmt.Sprintf("give %s another %s than 1337", e.displayName(), node.Key),
	}
	if len(exempt) < len(containers) {
		result.Answer, result.Because = mesh.Unknown, fmt.Sprintf("container %s of %s, and it is unknown which container connects", exempt[0].Get("name").Text(), result.Because)
	}
	return result
}

// captured reports whether the client's connection to a destination is redirected to its sidecar.
func (c *Connection) captured(ctx context.Context, to *destination) Capture {
	if c.From.gateway || to.routed || !c.From.hasProxy() {
		return Capture{Answer: mesh.Yes}
	}
	if to.capture.Answer != "" {
		return to.capture
	}
	address, _ := netip.ParseAddr(to.Service.Service.Root.At("spec", "clusterIP").Text())
	if to.direct {
		address = to.pods[0].replica.IP
	}
	to.capture = c.From.Captured(c.world.state.Mesh(ctx), c.Usage.Container, to.Port, address, false)
	if to.capture.Answer == mesh.Unknown {
		if option, decided := c.world.choose(question{whether: "whether or not the connection to " + c.To + " passes through the client's proxy", options: 2}); decided {
			to.capture.Answer = mesh.AnswerOf(option == 0)
		}
	}
	return to.capture
}

// hidden returns the decision for a target that the client's proxy treats as outside the mesh,
// before outboundTrafficPolicy applies. ok is false for any other target.
//
// A Sidecar that is not visible counts as absent.
func (t *Tracer) hidden(ctx context.Context, from *End, to *Target) (leaving OutboundDecision, ok bool) {
	sidecar, service, config := t.sidecarOf(ctx, from), to.Service.Service, t.state.Mesh(ctx)
	leaving = OutboundDecision{Wire: Plain, Passed: true}
	if service.Root == nil {
		leaving.Because, leaving.fix = fmt.Sprintf("no headless Service has port %d of the pod, so the client's proxy does not know its IP address", to.Port),
			fmt.Sprintf("add a headless Service that selects the pods and has port %d", to.Port)
		return leaving, true
	}
	exported, annotation := mesh.Exported(config, service.Root, to.Service.Namespace, from.Object.Namespace)
	switch {
	case t.discovers(ctx, to.Service.Namespace) == mesh.No:
		leaving.Because = "discoverySelectors in the mesh config leave out namespace " + to.Service.Namespace
		leaving.fix = fmt.Sprintf("label namespace %s so that discoverySelectors match it", to.Service.Namespace)
	case !exported && from.Object.Namespace != "":
		leaving.Because = fmt.Sprintf("Service %s is not exported to namespace %s", to.Service.Name, from.Object.Namespace)
		leaving.fix = fmt.Sprintf("add %s to the annotation %s of Service %s", from.Object.Namespace, mesh.ExportAnnotation, to.Service.Name)
		if leaving.In, leaving.Node = service, cmp.Or(annotation, service.Root); annotation == nil {
			leaving.Because += " by defaultServiceExportTo"
			leaving.fix = fmt.Sprintf("annotate Service %s with %s: \".,%s\"", to.Service.Name, mesh.ExportAnnotation, from.Object.Namespace)
		}
	case from.gateway:
		return OutboundDecision{}, false
	case !imports(sidecar, from.Object.Namespace, to.Service.Namespace, to.Port, to.Service.NamedBy):
		leaving.Because = fmt.Sprintf("Sidecar %s does not import %s.%s on port %d", nameOf(sidecar), to.Service.Name, to.Service.Namespace, to.Port)
		leaving.fix = fmt.Sprintf("add %[1]s/%[2]s.%[1]s.svc.cluster.local to egress.hosts of Sidecar %[3]s", to.Service.Namespace, to.Service.Name, nameOf(sidecar))
		leaving.In, leaving.Node = sidecar, sidecar.Root.At("spec", "egress")
	case surroundings.Headless(service) && tcpPort(service, to.Port) == nil:
		leaving.Because = fmt.Sprintf("Service %s does not have port %d", to.Service.Name, to.Port)
		leaving.fix = fmt.Sprintf("add port %d to Service %s", to.Port, to.Service.Name)
		leaving.In, leaving.Node = service, service.Root.At("spec", "ports")
	default:
		return OutboundDecision{}, false
	}
	return leaving, true
}

func (t *Tracer) isHidden(ctx context.Context, from *End, to *Target) bool {
	_, hidden := t.hidden(ctx, from, to)
	return hidden
}

// discovers reports whether istiod watches a namespace.
func (t *Tracer) discovers(ctx context.Context, namespace string) mesh.Answer {
	selectors := t.state.Mesh(ctx).Config.Get("discoverySelectors").Items()
	none := mesh.AnswerOf(len(selectors) > 0)
	for _, selector := range selectors {
		none = mesh.All(none, mesh.Not(t.namespaceLabels(ctx, namespace).Match(selector)))
	}
	return mesh.Not(none)
}

// passthroughEgress is like hidden, and also applies outboundTrafficPolicy.
func (t *Tracer) passthroughEgress(ctx context.Context, from *End, to *Target) (leaving OutboundDecision, ok bool) {
	if leaving, ok = t.hidden(ctx, from, to); !ok {
		return leaving, false
	}
	switch {
	case from.gateway:
		leaving.Wire, leaving.Blocked = Unseen, true
	case t.registryOnly(ctx, from):
		leaving.Wire, leaving.Blocked = Unseen, true
		leaving.Because += ", and outboundTrafficPolicy is REGISTRY_ONLY"
	}
	if entries := t.catchAll(ctx, from, to.Port); len(entries) > 0 && !from.gateway {
		return OutboundDecision{
			Because: fmt.Sprintf("%s, and ServiceEntry %s has no addresses, so it takes all other connections to port %d; use --probe", leaving.Because, nameOf(entries[0]), to.Port),
			In:      entries[0], Node: entries[0].Root,
		}, true
	}
	return leaving, true
}

// registryOnly reports whether a pod's proxy blocks hosts outside the mesh registry.
func (t *Tracer) registryOnly(ctx context.Context, from *End) bool {
	if policy := t.sidecarOf(ctx, from).Root.At("spec", "outboundTrafficPolicy"); policy != nil {
		return policy.Get("mode").Text() != "ALLOW_ANY" // an unset mode also blocks
	}
	return t.state.Mesh(ctx).OnlyKnown
}

// sidecarOf returns the Sidecar resource that applies to a pod: the oldest that selects it, else
// the namespace default, else the mesh default, else the zero Object.
func (t *Tracer) sidecarOf(ctx context.Context, pod *End) surroundings.Object {
	if counting := t.sidecarsOf(ctx, pod); len(counting) > 0 && !pod.gateway {
		return counting[0]
	}
	return surroundings.Object{}
}

// sidecarsOf returns the Sidecar resources that compete for a pod, the oldest first.
func (t *Tracer) sidecarsOf(ctx context.Context, pod *End) []surroundings.Object {
	return cached(t.sidecars, podKey{pod.Pod, pod.Object.Namespace}, func() []surroundings.Object {
		own := t.selecting(ctx, surroundings.Sidecar, pod.Object.Namespace, pod.labels())
		return proxyconfig.CompetingSidecars(own, t.selecting(ctx, surroundings.Sidecar, t.state.Mesh(ctx).RootNamespace, nil), pod.labels())
	})
}

// checkSidecarResource returns unknown if the Sidecar resource of a pod cannot be determined or evaluated.
func (c *Connection) checkSidecarResource(ctx context.Context, pod *End) outcome {
	all := proxyconfig.PossibleSidecars(c.world.sidecarsOf(ctx, pod))
	if len(all) > 1 && !document.Equal(all[0].Root.Get("spec"), all[1].Root.Get("spec")) {
		return unknown(fmt.Sprintf("Sidecars %s and %s both apply to %s, and Istio uses the oldest; remove one", nameOf(all[0]), nameOf(all[1]), pod.displayName()), all[0], all[0].Root)
	}
	return c.gap(ctx, surroundings.Sidecar, pod.selects(), c.world.scopesOf(ctx, pod)...)
}

// imports reports whether a Sidecar lets the pods in own see a host that an object in namespace
// defines. named matches the host against a pattern. Without a Sidecar or an egress section,
// everything is visible.
func imports(sidecar surroundings.Object, own, namespace string, port int, named func(pattern string) bool) bool {
	egress := sidecar.Root.At("spec", "egress").Items()
	return len(egress) == 0 || slices.ContainsFunc(egress, func(listener *document.Node) bool {
		number, ok := listener.At("port", "number").Int()
		if ok && int(number) != port && listener.At("port", "protocol").Text() != "HTTP_PROXY" {
			return false
		}
		found := false
		for _, host := range listener.Get("hosts").Items() {
			where, name, _ := strings.Cut(host.Text(), "/")
			where, excluded := strings.CutPrefix(where, "~")
			switch {
			case where == ".":
				where = own
			case where == "" && excluded:
				where = "*"
			}
			if where != "*" && where != namespace || !named(name) {
				continue
			}
			if excluded {
				return false
			}
			found = true
		}
		return found
	})
}
