package mutators

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/wait/target"
	"github.com/sluice-dev/sluice/workload"
)

// headerCheck determines on which ports the sidecar prefixes connections with a PROXY header that
// carries the client's identity. That depends on Istio config and annotations as well as on the
// pod's labels.
type headerCheck struct {
	review *Review
	state  surroundings.Surroundings
	// nodes are the listeners used between Kafka nodes, or nil if any of them may be.
	nodes []string
	// services are the Services that select the pod. allServices is false if there may be others.
	services    []surroundings.Object
	allServices bool
}

func newHeaderCheck(ctx context.Context, review *Review, process *workload.Process) *headerCheck {
	h := &headerCheck{review: review, state: review.Surroundings, nodes: process.NodeListeners()}
	all, complete := h.state.Objects(ctx, surroundings.Service, review.Namespace)
	labels := review.pod().At("metadata", "labels")
	for _, service := range all {
		if surroundings.Serves(service, labels) {
			h.services = append(h.services, service)
		}
	}
	// A new Service may not be in the cache yet, so look it up by the pod's subdomain.
	if name := review.pod().At("spec", "subdomain").Text(); name != "" && h.services == nil {
		if service, known := h.state.Object(ctx, surroundings.Service, review.Namespace, name); known == surroundings.Found && surroundings.Serves(service, labels) {
			h.services = append(h.services, service)
		}
	}
	h.allServices = h.services != nil || review.Complete || complete && !review.Workload.Creating
	return h
}

// missing returns why a listener would get no identity header, or nil if no cause is found. The
// result has no location if the cause is outside the pod.
func (h *headerCheck) missing(ctx context.Context, listener string, port int) *blocker {
	pod := h.review.pod()
	missing := func(why verdict.Code, near *document.Node, reason string) *blocker {
		return &blocker{why, script.At(near), reason}
	}
	if !slices.Contains(h.review.Settings.Identity.Ports, port) {
		return missing(verdict.PrincipalNoFilter, nil, "the port is not listed in the identity.ports setting, so the mesh may have no EnvoyFilter for it")
	}
	if at := mesh.InboundBypass(pod, port); at != nil {
		return missing(verdict.PrincipalExcludedPort, at, describeRedirectSource(at)+" excludes inbound traffic on the port from the sidecar, so no PROXY header is sent")
	}
	if h.nodes == nil || slices.Contains(h.nodes, listener) {
		if at := mesh.PeerBypass(h.review.pod(), port); at != nil {
			return missing(verdict.PrincipalExcludedPort, at, describeRedirectSource(at)+" makes traffic between nodes on the port bypass their sidecars, so it may arrive without an identity")
		}
	}
	if h.allServices && h.servicePorts(port) == nil {
		return missing(verdict.PrincipalNoService, nil, "no Service was found that selects the pod and exposes the port, and the sidecar sends the PROXY header only on Service ports; add the port to a Service")
	}
	if why := h.withoutMTLS(ctx, port); why != "" {
		return missing(verdict.PrincipalNoMTLS, nil, why+", so clients are not authenticated")
	}
	if why := h.missingFilter(ctx, port); why != "" {
		return missing(verdict.PrincipalNoFilter, nil, why)
	}
	return nil
}

// rejectedByControllers returns a blocker if controllers with mesh identity would reject this
// broker, regardless of its own listeners.
func (h *headerCheck) rejectedByControllers(process *workload.Process) *blocker {
	if process.Controller {
		return nil // its own controller listener is checked instead
	}
	for _, property := range []string{"controller.quorum.bootstrap.servers", "controller.quorum.voters"} {
		setting, _ := process.Property(property)
		controllers, _ := addresses(setting.Value, target.Kafka, "")
		for _, controller := range controllers {
			port := int(controller.Port)
			if at := mesh.PeerBypass(h.review.pod(), port); at != nil && slices.Contains(h.review.Settings.Identity.Ports, port) {
				return &blocker{verdict.PrincipalExcludedPort, script.At(at), fmt.Sprintf(
					"%s makes the broker's traffic to controllers on port %d bypass its sidecar, so a controller with mesh identity would reject it", describeRedirectSource(at), port)}
			}
		}
	}
	return nil
}

// describeRedirectSource names the annotation or container option that holds a traffic redirection
// setting.
func describeRedirectSource(at *document.Node) string {
	if at.Key == "" {
		return "a mesh-wide default, passed as an option to container " + at.Parent().Parent().Get("name").Text() + ","
	}
	return "the annotation " + at.Key
}

// servicePorts returns the Service ports that route to a pod port, as outbound destinations.
func (h *headerCheck) servicePorts(port int) (all []mesh.Outbound) {
	for _, service := range h.services {
		for _, offered := range service.Root.At("spec", "ports").Items() {
			if workload.TargetPort(h.review.pod(), offered) != port {
				continue
			}
			number, _ := offered.Get("port").Int()
			all = append(all, mesh.Outbound{
				Namespace: h.review.Namespace, Labels: h.review.pod().At("metadata", "labels"), Port: int(number),
				Service: mesh.Host{Service: service, Namespace: h.review.Namespace, Name: service.Root.At("metadata", "name").Text()},
			})
		}
	}
	return all
}

// withoutMTLS returns why nodes would not use mTLS with each other on a port, or "" if they would.
// Sidecars use mTLS in PERMISSIVE mode too.
func (h *headerCheck) withoutMTLS(ctx context.Context, port int) string {
	const disable, mutual = "DISABLE", "ISTIO_MUTUAL"
	in := mesh.Inbound{Namespace: h.review.Namespace, Labels: h.review.pod().At("metadata", "labels"), Port: port}
	if found, _ := mesh.PeerMode(ctx, h.state, in); found.Mode == disable {
		return "PeerAuthentication " + nameOf(found.Policy) + " disables mTLS on the port"
	}
	decided := true
	destinations := h.servicePorts(port)
	for _, out := range destinations {
		tls, _ := mesh.TLSOf(ctx, h.state, out)
		if tls.Mode != "" && tls.Mode != mutual {
			return fmt.Sprintf("DestinationRule %s sets tls.mode %s for the port", nameOf(tls.Rule), tls.Mode)
		}
		decided = decided && tls.Mode == mutual
	}
	by, plain := mesh.PlainClients(ctx, h.state, h.review.Namespace)
	switch {
	case plain != surroundings.Found || decided && destinations != nil:
		return ""
	case by.Policy.Root == nil:
		return "the mesh has enableAutoMtls: false, and no DestinationRule enables mTLS for the port's clients"
	default:
		return "PeerAuthentication " + nameOf(by.Policy) + " disables mTLS for the port's clients"
	}
}

func nameOf(object surroundings.Object) string {
	name := workload.Identify(object.Root)
	return name.Namespace + "/" + name.Name
}

// missingFilter returns why no EnvoyFilter adds the PROXY header on a port, or "" if one does. A
// filter applies if it is in the mesh's root namespace or in the pod's namespace. If EnvoyFilters
// cannot be read, the identity.ports setting is trusted.
func (h *headerCheck) missingFilter(ctx context.Context, port int) string {
	name, root, unseen := identity.FilterName(port), h.state.Mesh(ctx).RootNamespace, false
	for _, namespace := range []string{root, h.review.Namespace} {
		filter, knowledge := h.state.Object(ctx, surroundings.EnvoyFilter, namespace, name)
		if knowledge == surroundings.Found && filter.Root.At("spec", "workloadSelector", "labels", identity.Label(port)).Text() == identity.LabelValue {
			return ""
		}
		unseen = unseen || knowledge == surroundings.Unknown
	}
	if istiod := h.review.Settings.Mesh.RootNamespace; istiod != root {
		if _, knowledge := h.state.Object(ctx, surroundings.EnvoyFilter, istiod, name); knowledge == surroundings.Found {
			return fmt.Sprintf("EnvoyFilter %s in %s applies only to that namespace; move it to the mesh's root namespace, %s", name, istiod, root)
		}
	}
	if unseen {
		return ""
	}
	return fmt.Sprintf("the mesh has no EnvoyFilter %s in %s that selects %s: %s", name, root, identity.Label(port), identity.LabelValue)
}
