package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// passthroughEgress returns the decision for a target that the client's proxy treats as outside the
// mesh: a port that a headless Service does not declare, or a Service that the Sidecar resource
// does not import. ok is false for any other target.
//
// A Sidecar that is not visible counts as absent. VirtualServices, which can import more hosts, are
// not considered.
func passthroughEgress(ctx context.Context, state surroundings.Surroundings, from *End, to *Target) (leaving OutboundDecision, ok bool) {
	sidecar, service := sidecarOf(ctx, state, from), to.Service.Service
	leaving = OutboundDecision{Wire: Plain, Passed: true}
	switch {
	case !imports(sidecar, from.Object.Namespace, to):
		leaving.Because = fmt.Sprintf("Sidecar %s does not import %s.%s on port %d", nameOf(sidecar), to.Service.Name, to.Service.Namespace, to.Port)
		leaving.In, leaving.Node = sidecar, sidecar.Root.At("spec", "egress")
	case surroundings.Headless(service) && !hasPort(service, to.Port):
		leaving.Because = fmt.Sprintf("Service %s does not have port %d", to.Service.Name, to.Port)
		leaving.In, leaving.Node = service, service.Root.At("spec", "ports")
	default:
		return OutboundDecision{}, false
	}
	if _, only := registryOnly(ctx, state, from); only {
		leaving.Wire, leaving.Blocked = Unseen, true
		leaving.Because += ", and outboundTrafficPolicy is REGISTRY_ONLY"
	}
	return leaving, true
}

// registryOnly reports whether a pod's proxy blocks hosts outside the mesh registry, and returns
// the Sidecar resource that applies to it.
func registryOnly(ctx context.Context, state surroundings.Surroundings, from *End) (sidecar surroundings.Object, only bool) {
	sidecar = sidecarOf(ctx, state, from)
	if policy := sidecar.Root.At("spec", "outboundTrafficPolicy"); policy != nil {
		return sidecar, policy.Get("mode").Text() != "ALLOW_ANY" // an unset mode also blocks
	}
	return sidecar, state.Mesh(ctx).OnlyKnown
}

// sidecarOf returns the Sidecar resource that applies to a pod: the oldest that selects it, else
// the namespace default, else the mesh default, else the zero Object.
func sidecarOf(ctx context.Context, state surroundings.Surroundings, pod *End) surroundings.Object {
	var counting []surroundings.Object
	own, _ := state.Objects(ctx, surroundings.Sidecar, pod.Object.Namespace)
	for _, sidecar := range own {
		if surroundings.HasLabels(pod.labels(), sidecar.Root.At("spec", "workloadSelector", "labels")) {
			counting = append(counting, sidecar)
		}
	}
	if len(counting) == 0 {
		all, _ := state.Objects(ctx, surroundings.Sidecar, state.Mesh(ctx).RootNamespace)
		counting = slices.DeleteFunc(slices.Clone(all), selects)
	}
	if len(counting) == 0 {
		return surroundings.Object{}
	}
	return slices.MinFunc(counting, func(a, b surroundings.Object) int {
		if selects(a) != selects(b) {
			return map[bool]int{true: -1, false: 1}[selects(a)]
		}
		return cmp.Compare(a.Root.At("metadata", "creationTimestamp").Text(), b.Root.At("metadata", "creationTimestamp").Text())
	})
}

func selects(sidecar surroundings.Object) bool {
	return sidecar.Root.At("spec", "workloadSelector") != nil
}

// imports reports whether a Sidecar makes a target visible to the pods of a namespace. Without a
// Sidecar or an egress section, everything is visible.
func imports(sidecar surroundings.Object, namespace string, to *Target) bool {
	egress := sidecar.Root.At("spec", "egress").Items()
	return len(egress) == 0 || slices.ContainsFunc(egress, func(listener *document.Node) bool {
		port, ok := listener.At("port", "number").Int()
		if ok && int(port) != to.Port && listener.At("port", "protocol").Text() != "HTTP_PROXY" {
			return false
		}
		named := false
		for _, host := range listener.Get("hosts").Items() {
			where, name, _ := strings.Cut(host.Text(), "/")
			where, excluded := strings.CutPrefix(where, "~")
			switch {
			case where == ".":
				where = namespace
			case where == "" && excluded:
				where = "*"
			}
			if where != "*" && where != to.Service.Namespace || !to.Service.NamedBy(name) {
				continue
			}
			if excluded {
				return false
			}
			named = true
		}
		return named
	})
}

// hasPort reports whether a Service declares a port.
func hasPort(service surroundings.Object, port int) bool {
	return slices.ContainsFunc(service.Root.At("spec", "ports").Items(), func(each *document.Node) bool {
		number, _ := each.Get("port").Int()
		return int(number) == port
	})
}
