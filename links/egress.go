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

// leaves says how a client sends to what its proxy takes for something outside of the mesh: a port
// that a headless Service does not have, or a Service that its Sidecar resource does not name. ok is
// false for all else.
//
// A Sidecar that is not seen counts as none, and VirtualServices, which can name more, are not read here.
func leaves(ctx context.Context, around surroundings.Surroundings, from *End, to *Target) (leaving OutboundDecision, ok bool) {
	sidecar, service := sidecarOf(ctx, around, from), to.Service.Service
	leaving = OutboundDecision{Wire: Plain, Passed: true}
	switch {
	case !imports(sidecar, from.Object.Namespace, to):
		leaving.Because = fmt.Sprintf("Sidecar %s does not name %s.%s for port %d", nameOf(sidecar), to.Service.Name, to.Service.Namespace, to.Port)
		leaving.In, leaving.Node = sidecar, sidecar.Root.At("spec", "egress")
	case surroundings.Headless(service) && !offers(service, to.Port):
		leaving.Because = fmt.Sprintf("Service %s does not have port %d", to.Service.Name, to.Port)
		leaving.In, leaving.Node = service, service.Root.At("spec", "ports")
	default:
		return OutboundDecision{}, false
	}
	if _, only := onlyKnown(ctx, around, from); only {
		leaving.Wire, leaving.Blocked = Unseen, true
		leaving.Because += ", and outboundTrafficPolicy is REGISTRY_ONLY"
	}
	return leaving, true
}

// onlyKnown reports whether the proxy of a pod lets nothing out to what the mesh does not know, and
// returns the Sidecar resource that counts for it.
func onlyKnown(ctx context.Context, around surroundings.Surroundings, from *End) (sidecar surroundings.Object, only bool) {
	sidecar = sidecarOf(ctx, around, from)
	if policy := sidecar.Root.At("spec", "outboundTrafficPolicy"); policy != nil {
		return sidecar, policy.Get("mode").Text() != "ALLOW_ANY" // without a mode, too
	}
	return sidecar, around.Mesh(ctx).OnlyKnown
}

// sidecarOf returns the Sidecar resource that counts for a pod: the oldest that selects it, or else
// that of its namespace, or else that of the mesh. There may be none.
func sidecarOf(ctx context.Context, around surroundings.Surroundings, pod *End) surroundings.Object {
	var counting []surroundings.Object
	own, _ := around.Objects(ctx, surroundings.Sidecar, pod.Object.Namespace)
	for _, sidecar := range own {
		if surroundings.HasLabels(pod.labels(), sidecar.Root.At("spec", "workloadSelector", "labels")) {
			counting = append(counting, sidecar)
		}
	}
	if len(counting) == 0 {
		all, _ := around.Objects(ctx, surroundings.Sidecar, around.Mesh(ctx).RootNamespace)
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

// imports reports whether a Sidecar lets pods of a namespace know a target. One without egress, or
// none, lets them know all.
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

// offers reports whether a Service has a port.
func offers(service surroundings.Object, port int) bool {
	return slices.ContainsFunc(service.Root.At("spec", "ports").Items(), func(each *document.Node) bool {
		number, _ := each.Get("port").Int()
		return int(number) == port
	})
}
