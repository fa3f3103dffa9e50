package mesh

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

const (
	// UseWaypointLabel names the waypoint of a Service, pod or namespace. "none" opts out.
	UseWaypointLabel       = "istio.io/use-waypoint"
	waypointNamespaceLabel = "istio.io/use-waypoint-namespace"
	// WaypointForLabel sets the traffic that a Gateway handles: service (the default), workload, all or none.
	WaypointForLabel = "istio.io/waypoint-for"
)

// Waypoint describes whether ambient clients reach an address through a waypoint. Sidecars do not
// use waypoints.
type Waypoint struct {
	Answer Answer
	// Namespace and Name identify the Gateway that a label names. They are empty if there is no such
	// label, or if the namespace's labels are unknown.
	Namespace, Name string
	// Gateway is the Gateway, if it was found.
	Gateway surroundings.Object
	// Label is the label of the Service or pod. It is nil if the namespace's label applies.
	Label *document.Node
}

// ServiceWaypoint returns the waypoint for a Service's cluster IP. A headless Service has none:
// clients connect to its pods.
func ServiceWaypoint(ctx context.Context, state surroundings.Surroundings, service surroundings.Object, namespace string) Waypoint {
	if surroundings.Headless(service) {
		return Waypoint{Answer: No}
	}
	return waypointOf(ctx, state, service.Root.At("metadata", "labels"), namespace, "service")
}

// PodWaypoint returns the waypoint for the address of a pod or pod template.
func PodWaypoint(ctx context.Context, state surroundings.Surroundings, pod *document.Node, namespace string) Waypoint {
	return waypointOf(ctx, state, pod.At("metadata", "labels"), namespace, "workload")
}

// waypointOf follows fetchWaypointForTarget in pilot/pkg/serviceregistry/ambient.
func waypointOf(ctx context.Context, state surroundings.Surroundings, labels *document.Node, namespace, traffic string) Waypoint {
	w := Waypoint{Label: labels.Get(UseWaypointLabel)}
	w.Name, w.Namespace = w.Label.Text(), labels.Get(waypointNamespaceLabel).Text()
	if w.Label == nil {
		found, known := state.Namespace(ctx, namespace)
		if known != surroundings.Found {
			return Waypoint{Answer: Unknown}
		}
		w.Name, w.Namespace = found.Labels[UseWaypointLabel], found.Labels[waypointNamespaceLabel]
	}
	if w.Name == "" || w.Name == "none" {
		return Waypoint{Answer: No, Label: w.Label}
	}
	w.Namespace = cmp.Or(w.Namespace, namespace)
	var known surroundings.Knowledge
	w.Gateway, known = state.Object(ctx, surroundings.KubernetesGateway, w.Namespace, w.Name)
	switch handles := cmp.Or(w.Gateway.Root.At("metadata", "labels", WaypointForLabel).Text(), "service"); {
	case known == surroundings.Unknown:
		w.Answer = Unknown
	case known == surroundings.Absent || handles != traffic && handles != "all":
		w.Answer = No
	default:
		w.Answer = w.admits(namespace)
	}
	return w
}

// admits reports whether the waypoint's HBONE listener may be used from a namespace.
func (w *Waypoint) admits(namespace string) Answer {
	for _, listener := range w.Gateway.Root.At("spec", "listeners").Items() {
		if listener.Get("protocol").Text() != "HBONE" {
			continue
		}
		switch listener.At("allowedRoutes", "namespaces", "from").Text() {
		case "All":
			return Yes
		case "Selector":
			return Unknown
		}
	}
	return AnswerOf(namespace == w.Namespace)
}
