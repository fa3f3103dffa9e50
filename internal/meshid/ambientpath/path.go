// Package ambientpath determines whether the identity of an ambient client reaches a listener with mesh
// identity. Rules and sluice principal both use its answer.
package ambientpath

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/proxyheader"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Brokers are Kafka pods with one template.
type Brokers struct {
	Pod       *document.Node
	Namespace string
	// Shared are the Services that select all of the pods, and PerPod those that select one each.
	Shared, PerPod []surroundings.Object
}

// Of returns the pods of a workload, with the Services that select them.
func Of(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) Brokers {
	b, labels := Brokers{Pod: w.Pod, Namespace: w.Object.Namespace}, w.Pod.At("metadata", "labels")
	services, _ := state.Objects(ctx, surroundings.Service, b.Namespace)
	for _, service := range services {
		switch {
		case surroundings.Serves(service, labels):
			b.Shared = append(b.Shared, service)
		case workload.ServesOne(service, w.Object, labels):
			b.PerPod = append(b.PerPod, service)
		}
	}
	return b
}

// Path is what lies between ambient clients and one port of the brokers.
type Path struct {
	// Waypoints are those that clients use or may use.
	Waypoints []Waypoint
	// Tunnel is about the sidecar's support for HBONE, and Filter about the EnvoyFilter for it. Each is
	// nil if it is known to be in order.
	Tunnel, Filter *Obstacle
}

// Obstacle is a reason why the brokers reject ambient clients, or may if it is not Certain.
type Obstacle struct {
	Certain      bool
	Because, Fix string
	// At is the deciding field of the pod, or nil.
	At *document.Node
}

// Waypoint is a waypoint in front of a Service or, if Service is empty, of the pods.
type Waypoint struct {
	mesh.Waypoint
	Service string
	// Shared is true if only the clients that bootstrap from this Service pass the waypoint.
	Shared bool
}

// Describe returns a clause that names the waypoint and what is behind it. Name must not be empty.
func (w *Waypoint) Describe() string {
	verb, target := "reach", "the broker pods"
	if w.Answer != mesh.Yes {
		verb = "may reach"
	}
	if w.Service != "" {
		target = "Service " + w.Service
	}
	return fmt.Sprintf("ambient clients %s %s through the waypoint %s/%s", verb, target, w.Namespace, w.Name)
}

// Path returns the path to a pod port. complete is true if the manifests contain every object.
func (b *Brokers) Path(ctx context.Context, state surroundings.Surroundings, port int, complete bool) *Path {
	path := &Path{Tunnel: b.tunnel(ctx, state), Filter: b.tunnelHeader(ctx, state, port, complete)}
	add := func(w Waypoint) {
		if missing := complete && w.Name != "" && w.Gateway.Root == nil; w.Answer != mesh.No && !missing {
			path.Waypoints = append(path.Waypoints, w)
		}
	}
	for i, service := range slices.Concat(b.Shared, b.PerPod) {
		if slices.ContainsFunc(service.Root.At("spec", "ports").Items(), func(offered *document.Node) bool { return workload.TargetPort(b.Pod, offered) == port }) {
			add(Waypoint{mesh.ServiceWaypoint(ctx, state, service, b.Namespace), service.Root.At("metadata", "name").Text(), i < len(b.Shared)})
		}
	}
	add(Waypoint{Waypoint: mesh.PodWaypoint(ctx, state, b.Pod, b.Namespace)})
	return path
}

func (b *Brokers) tunnel(ctx context.Context, state surroundings.Surroundings) *Obstacle {
	proxy := mesh.FindSidecar(b.Pod)
	if version := proxy.Version(); identity.TooOldForHBONE(version) {
		return &Obstacle{
			Certain: true, Because: "the broker's sidecar, Istio " + version + ", does not pass the identity of HBONE clients", At: proxy.Container.Get("image"),
			Fix: "upgrade Istio to " + identity.LeastHBONEIstio + " or later, and restart the brokers",
		}
	}
	switch hbone := mesh.HBONEOf(ctx, proxy, b.Namespace, state); hbone.Accepted {
	case mesh.Yes:
		return nil
	case mesh.No:
		return &Obstacle{
			Certain: true, Because: "the broker's sidecar does not accept HBONE: " + hbone.Reason, At: hbone.Node,
			Fix: `set ` + mesh.HBONEVariable + ` to "true" in the mesh's proxyMetadata, as Istio's ambient profile does, and restart the brokers`,
		}
	default:
		return &Obstacle{Because: "the broker's sidecar may not accept HBONE: " + hbone.Reason, Fix: "pass Istio's mesh ConfigMap with --context-file"}
	}
}

// tunnelHeader describes what keeps the identity header from HBONE clients alone.
func (b *Brokers) tunnelHeader(ctx context.Context, state surroundings.Surroundings, port int, complete bool) *Obstacle {
	receiver := proxyheader.Receiver{State: state, Pod: b.Pod, Namespace: b.Namespace, AllFilters: complete || surroundings.IsWhole(state)}
	found := receiver.Check(ctx, port, proxyheader.OnlyHBONE).Worst(proxyheader.Unseen)
	if found == nil {
		return nil
	}
	obstacle := &Obstacle{Certain: found.Certainty == proxyheader.Certain, Because: found.Because, Fix: found.Fix}
	if found.Code == verdict.PrincipalNoFilter {
		obstacle.Because = fmt.Sprintf("EnvoyFilter %s/%s, which passes the identity of HBONE clients, was not found", state.Mesh(ctx).RootNamespace, found.Filter)
		obstacle.Fix = fmt.Sprintf("upgrade Sluice's chart, or apply the output of sluice identity filter --port %d", port)
	}
	return obstacle
}

// AmbientNamespace returns the first visible namespace that is in ambient mode or has a workload that is, or "".
func AmbientNamespace(ctx context.Context, state surroundings.Surroundings) string {
	for _, name := range state.NamespacesWith(surroundings.NamespaceKind, "") {
		if namespace, _ := state.Namespace(ctx, name); mesh.IsAmbientNamespace(namespace.Labels) {
			return name
		}
	}
	live, _ := state.Objects(ctx, surroundings.NamespaceKind, "")
	for _, namespace := range live {
		if metadata := namespace.Root.Get("metadata"); metadata.At("labels", mesh.DataplaneModeLabel).Text() == "ambient" {
			return metadata.Get("name").Text()
		}
	}
	for _, kind := range []surroundings.Kind{surroundings.Deployment, surroundings.StatefulSet, surroundings.Job, {Name: "Pod"}} {
		for _, namespace := range state.NamespacesWith(kind, "") {
			all, _ := state.Objects(ctx, kind, namespace)
			if slices.ContainsFunc(all, func(object surroundings.Object) bool {
				w := workload.Outline(object.Root, namespace)
				return w != nil && w.InMesh(ctx, state).Mode() == mesh.AmbientMode
			}) {
				return namespace
			}
		}
	}
	return ""
}
