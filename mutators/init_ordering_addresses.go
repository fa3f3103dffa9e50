package mutators

import (
	"context"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/wait/target"
)

// reachable returns the addresses at which a dependency's targets can be probed. If there are none,
// it records a skip for the first unusable target.
func (o *ordering) reachable(ctx context.Context, d dependency) target.Group {
	var group target.Group
	var first *blocker
	for _, to := range d.targets {
		reached, blocked := o.reach(ctx, d.near, to)
		switch {
		case blocked != nil && blocked.why == verdict.OrderOwnTarget:
			// A pod that is itself one of the targets waits for none of them, because the others
			// may be waiting too.
			o.review.skipAt(blocked.why, d.near, blocked.message)
			return nil
		case blocked != nil && first == nil:
			first = blocked
		case blocked == nil && !slices.Contains(group, reached):
			group = append(group, reached)
		}
	}
	if len(group) == 0 && first != nil {
		o.review.skipAt(first.why, d.near, first.message)
	}
	return group
}

// reach returns the address at which to probe a target: its own, or that of another Service with
// the same pods.
func (o *ordering) reach(ctx context.Context, near script.Place, to target.Target) (target.Target, *blocker) {
	r := o.review.resolve(ctx, to.Host)
	host, _ := r.Service()
	switch {
	case isOwnAddress(to.Host), isOwnAddress(r.LastName()):
		return to, &blocker{verdict.OrderOwnTarget, near, fmt.Sprintf("no wait added: %s is the pod itself", to)}
	case r.Known == surroundings.Found && o.isOwn(host):
		return to, &blocker{verdict.OrderOwnTarget, near, fmt.Sprintf("no wait added: %s may resolve to the pod itself", to)}
	case r.Known == surroundings.Found:
		return o.safeAddress(ctx, near, to, host)
	case r.Known == surroundings.Absent && !mesh.InCluster(r.LastName()):
		return to, nil // outside the cluster, so auto mTLS does not apply
	default:
		return to, &blocker{verdict.OrderNoService, near, fmt.Sprintf("no wait added: no Service found for %s", to)}
	}
}

// resolve returns where a name leads for the pod under review.
func (r *Review) resolve(ctx context.Context, host string) topology.Resolution {
	return topology.Resolve(ctx, r.Surroundings, topology.Origin{Namespace: r.Namespace, Pod: r.Workload.Pod}, host)
}

// safeAddress returns an address for a Service's pods that avoids Istio's headless Service pitfall.
// Istio decides once whether to use mTLS for such pods, and picks plaintext if the Service has no
// endpoints yet. A waiting pod's proxy is up at that point, so STRICT peers would reject it for its
// whole lifetime. The problem does not occur if a DestinationRule sets the TLS mode, or with a
// ClusterIP Service, where Istio decides per endpoint, or in ambient mode.
func (o *ordering) safeAddress(ctx context.Context, near script.Place, to target.Target, host mesh.Host) (target.Target, *blocker) {
	if o.ambient || !surroundings.Headless(host.Service) {
		return to, nil
	}
	mode, known := mesh.TLSMode(ctx, o.review.Surroundings, mesh.Outbound{
		Namespace: o.review.Namespace, Labels: o.review.pod().At("metadata", "labels"),
		Service: host, Port: int(to.Port),
	})
	if known == surroundings.Found && mode != "" {
		return to, nil
	}
	services, _ := o.review.Surroundings.Objects(ctx, surroundings.Service, host.Namespace)
	for _, other := range services {
		port, ok := equivalentPort(host.Service.Root, other.Root, int64(to.Port))
		if !ok || o.isOwn(mesh.Host{Namespace: host.Namespace, Service: other}) {
			continue
		}
		name := other.Root.At("metadata", "name").Text()
		to.Host, to.Port = name+"."+host.Namespace+".svc", port
		return to, nil
	}
	return to, &blocker{verdict.OrderHeadless, near, fmt.Sprintf(
		"no wait added: %s is behind headless Service %s/%s, which has no DestinationRule with tls.mode ISTIO_MUTUAL, and no other Service selects the same pods",
		to, host.Namespace, host.Name)}
}

// equivalentPort returns the port of Service other that routes to the same pods and target port as
// a port of the headless Service. It returns false unless other has a cluster IP.
func equivalentPort(headless, other *document.Node, port int64) (uint16, bool) {
	spec, otherSpec := headless.Get("spec"), other.Get("spec")
	if surroundings.Headless(surroundings.Object{Root: other}) || otherSpec.Get("type").Text() == "ExternalName" ||
		len(spec.Get("selector").Entries()) == 0 || !document.Equal(spec.Get("selector"), otherSpec.Get("selector")) {
		return 0, false
	}
	behind := strconv.FormatInt(port, 10)
	for _, entry := range spec.Get("ports").Items() {
		if number, ok := entry.Get("port").Int(); ok && number == port {
			behind = targetPort(entry)
		}
	}
	for _, entry := range otherSpec.Get("ports").Items() {
		number, ok := entry.Get("port").Int()
		if ok && number > 0 && number <= 65535 && targetPort(entry) == behind {
			return uint16(number), true
		}
	}
	return 0, false
}

// targetPort returns the target port of a Service port, as a number or a name.
func targetPort(port *document.Node) string {
	behind := port.Get("targetPort")
	if behind == nil || behind.Kind == document.Null {
		behind = port.Get("port")
	}
	return behind.Value
}

// isOwnAddress reports whether host is localhost, a loopback address or the unspecified address.
func isOwnAddress(host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return address.IsLoopback() || address.IsUnspecified()
	}
	return strings.EqualFold(strings.TrimSuffix(host, "."), "localhost")
}

// isOwn reports whether a Service name, or the name of a pod behind it, may resolve to the pod
// under review.
func (o *ordering) isOwn(host mesh.Host) bool {
	if host.Namespace != o.review.Namespace {
		return false
	}
	selector := host.Service.Root.At("spec", "selector").Entries()
	labels := o.review.pod().At("metadata", "labels")
	if len(selector) == 0 || slices.ContainsFunc(selector, func(wanted *document.Node) bool {
		return labels.Get(wanted.Key).Text() != wanted.Text()
	}) {
		return false
	}
	return host.Pod == "" || o.hasHostname(host.Pod)
}

// ordinal matches the suffix that a StatefulSet appends to its name to name a pod.
var ordinal = regexp.MustCompile(`^-[0-9]+$`)

// hasHostname reports whether name is, or may become, the hostname of the pod under review.
func (o *ordering) hasHostname(name string) bool {
	if hostname := o.review.pod().At("spec", "hostname").Text(); hostname != "" {
		return hostname == name
	}
	object := o.review.Workload.Object
	switch object.Kind {
	case "Pod":
		return name == object.Name
	case "StatefulSet":
		number, ok := strings.CutPrefix(name, object.Name)
		return ok && ordinal.MatchString(number)
	default:
		return false // a Deployment's pod names are not predictable
	}
}
