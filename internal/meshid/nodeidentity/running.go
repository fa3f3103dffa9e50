package nodeidentity

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// runningNodes returns the pods of a namespace that have mesh identity. It makes no request where
// identity is neither configured nor requested.
func (c *Checker) runningNodes(ctx context.Context, n *node, namespace string) (nodes []*workload.Workload, complete bool) {
	labels := c.identityLabels(ctx, n)
	if len(labels) == 0 {
		return nil, true
	}
	pods, complete := surroundings.PodsWith(ctx, c.Around, namespace, labels)
	for _, pod := range pods {
		// Their ConfigMaps are not needed yet, and would take one request per pod.
		w := cmp.Or(c.Recogniser.Recognise(ctx, pod.Root, namespace, surroundings.None{}), workload.Outline(pod.Root, namespace))
		if w != nil && w.Sidecar.Container != nil {
			nodes = append(nodes, w)
		}
	}
	return nodes, complete
}

// identityLabels returns the labels that pods with mesh identity can have. The settings alone do not
// tell: a port may just have been removed from them.
func (c *Checker) identityLabels(ctx context.Context, n *node) (labels []string) {
	ports := slices.Concat(c.Settings.Identity.Ports, Ports(n.Pod))
	for _, namespace := range []string{c.Around.Mesh(ctx).RootNamespace, n.Object.Namespace} {
		filters, _ := c.Around.Objects(ctx, surroundings.EnvoyFilter, namespace)
		for _, filter := range filters {
			ports = append(ports, labelledPorts(filter.Root.At("spec", "workloadSelector", "labels"))...)
		}
	}
	if n.request.Enforced {
		for _, listener := range n.config().Listeners() {
			ports = append(ports, listener.Port)
		}
	}
	slices.Sort(ports)
	for _, port := range slices.Compact(ports) {
		labels = append(labels, identity.Label(port))
	}
	return labels
}

// siblingsOf returns the pods that have the same owner as a pod, or that a workload owns.
func siblingsOf(w *workload.Workload, running []*workload.Workload) []*workload.Workload {
	owner, reference := w.Object, w.Root.Get("metadata")
	if w.Pod == w.Root {
		owner, reference = workload.OwnerOf(w.Root), workload.ControllerOf(w.Root)
	}
	return slices.DeleteFunc(slices.Clone(running), func(pod *workload.Workload) bool {
		other := workload.OwnerOf(pod.Root)
		return other.Kind != owner.Kind || other.Name != owner.Name || recreated(reference, workload.ControllerOf(pod.Root))
	})
}

// recreated reports whether two references name different objects of the same name.
func recreated(a, b *document.Node) bool {
	first, second := a.Get("uid").Text(), b.Get("uid").Text()
	return a.Get("name").Text() == b.Get("name").Text() && first != "" && second != "" && first != second
}

// ProxyImage predicts the image of the sidecar that a workload's next pod gets. It is empty if
// nothing indicates one.
func (c *Checker) ProxyImage(ctx context.Context, w *workload.Workload) string {
	n := c.newNode(ctx, w, false)
	if !n.request.Enforced || n.process == nil {
		return ""
	}
	running, _ := c.runningNodes(ctx, n, w.Object.Namespace)
	image, _ := c.proxyImage(ctx, w, siblingsOf(w, running))
	return image
}

// proxyImage also reports whether the prediction is safe to deny on. The injector's values may belong
// to another revision, and running pods may predate an Istio upgrade, so both have to agree.
func (c *Checker) proxyImage(ctx context.Context, w *workload.Workload, siblings []*workload.Workload) (image string, confirmed bool) {
	if own := cmp.Or(w.Sidecar.Container.Get("image").Text(), w.Pod.At("metadata", "annotations", "sidecar.istio.io/proxyImage").Text()); own != "" {
		return own, true
	}
	namespace, _ := c.Around.Namespace(ctx, w.Object.Namespace)
	injected := surroundings.InjectedProxyImage(ctx, c.Around, c.Settings.Mesh.RootNamespace, mesh.RevisionOf(w.Pod, namespace.Labels))
	if len(siblings) == 0 {
		return injected, false
	}
	running := siblings[0].Sidecar.Container.Get("image").Text()
	return cmp.Or(injected, running), injected != "" && catalogue.ParseReference(injected).Tag == catalogue.ParseReference(running).Tag
}
