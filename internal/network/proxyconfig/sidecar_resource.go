// Package proxyconfig reads the Istio resources that configure a pod's sidecar: the Sidecar resource that
// applies to it, and the EnvoyFilter that closes its idle tunnels.
package proxyconfig

import (
	"cmp"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// CompetingSidecars returns the Sidecars with the highest precedence for a pod, the oldest first: those of
// its own namespace that select it, else that namespace's defaults, else the root namespace's. istiod
// uses the oldest (getSidecarScope in pilot/pkg/model).
func CompetingSidecars(own, root []surroundings.Object, labels *document.Node) []surroundings.Object {
	var selecting, defaults []surroundings.Object
	for _, sidecar := range own {
		switch {
		case !hasSelector(sidecar):
			defaults = append(defaults, sidecar)
		case Selects(sidecar, labels):
			selecting = append(selecting, sidecar)
		}
	}
	switch {
	case selecting != nil:
	case defaults != nil:
		selecting = defaults
	default:
		selecting = slices.DeleteFunc(slices.Clone(root), hasSelector)
	}
	slices.SortStableFunc(selecting, func(a, b surroundings.Object) int { return cmp.Compare(createdAt(a), createdAt(b)) })
	return selecting
}

// PossibleSidecars narrows a result of CompetingSidecars to the Sidecars that istiod may use. Manifests have no age,
// so any of them may be the oldest.
func PossibleSidecars(competing []surroundings.Object) []surroundings.Object {
	if len(competing) > 1 && createdAt(competing[0]) != "" {
		return competing[:1]
	}
	return competing
}

// Selects reports whether a Sidecar's selector, if it has one, matches a pod's labels.
func Selects(sidecar surroundings.Object, labels *document.Node) bool {
	return surroundings.HasLabels(labels, sidecar.Root.At("spec", "workloadSelector", "labels"))
}

// HasIngress reports whether a Sidecar has ingress listeners. They replace those of the pod's Services.
func HasIngress(sidecar surroundings.Object) bool {
	return len(sidecar.Root.At("spec", "ingress").Items()) > 0
}

// Ingress returns a Sidecar's ingress listener for a pod port, or nil.
func Ingress(sidecar surroundings.Object, port int) *document.Node {
	for _, listener := range sidecar.Root.At("spec", "ingress").Items() {
		if number, _ := listener.At("port", "number").Int(); int(number) == port {
			return listener
		}
	}
	return nil
}

// IsPlain reports whether an ingress listener has nothing but a TCP port, so that the proxy forwards
// connections to their original destination.
func IsPlain(listener *document.Node) bool {
	return len(listener.Entries()) == 1 && listener.At("port", "protocol").Text() == "TCP"
}

func hasSelector(sidecar surroundings.Object) bool {
	return sidecar.Root.At("spec", "workloadSelector") != nil
}

func createdAt(object surroundings.Object) string {
	return object.Root.At("metadata", "creationTimestamp").Text()
}
