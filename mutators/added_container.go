package mutators

import (
	"context"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// nonRoot is the UID of injected containers in a pod that would otherwise run them as root. It
// matches the user in Sluice's image.
const nonRoot = 65532

// resourceAmounts is an injected container's request and limit for one resource. The container runs
// one small program, and the limit leaves headroom for the container runtime to start it.
type resourceAmounts struct {
	resource       string
	request, limit resource.Quantity
}

func defaultAmounts() []resourceAmounts {
	return []resourceAmounts{
		{"cpu", resource.MustParse("10m"), resource.MustParse("100m")},
		{"memory", resource.MustParse("16Mi"), resource.MustParse("64Mi")},
	}
}

// addPullSecrets adds the configured imagePullSecrets for an injected image. A service account's
// pull secrets apply only to pods that have none of their own. The API server has already copied
// them into a Pod, but not into a template, so a template without a list is left unchanged.
func (r *Review) addPullSecrets(reason verdict.Code, what string) {
	spec := r.pod().Get("spec")
	list := spec.Get("imagePullSecrets")
	if len(list.Items()) == 0 && r.Workload.Object.Kind != "Pod" {
		return
	}
	for _, name := range r.Settings.Images.PullSecrets {
		if named(list, name) != nil {
			continue
		}
		r.change(reason, nearest(list, spec), r.path(spec, "imagePullSecrets"),
			"added image pull secret "+name+" for "+what,
			func(e *document.Editor) {
				e.AppendSpec(r.pod(), "imagePullSecrets", document.NewMapping(document.NewString(name).WithKey("name")))
			})
	}
}

// nearest returns node, or holder if node is nil.
func nearest(node, holder *document.Node) *document.Node {
	if node != nil {
		return node
	}
	return holder
}

// restrictedContext returns the securityContext of injected containers, which drops all privileges.
// It sets runAsUser only if the pod runs as root. Otherwise the pod's or the image's user applies,
// because some platforms insist on assigning the UID.
func (r *Review) restrictedContext() *document.Node {
	drop := document.NewMapping(document.NewSequence(document.NewString("ALL")).WithKey("drop"))
	profile := document.NewMapping(document.NewString("RuntimeDefault").WithKey("type"))
	fields := []*document.Node{
		document.NewBool(false).WithKey("allowPrivilegeEscalation"),
		drop.WithKey("capabilities"),
		document.NewBool(true).WithKey("readOnlyRootFilesystem"),
		document.NewBool(true).WithKey("runAsNonRoot"),
		profile.WithKey("seccompProfile"),
	}
	if user, ok := r.pod().At("spec", "securityContext", "runAsUser").Int(); ok && user == 0 {
		fields = append(fields, document.NewNumber(nonRoot).WithKey("runAsUser"))
	}
	return document.NewMapping(fields...)
}

// smallResources returns the requests and limits of injected containers, adjusted to the
// namespace's LimitRanges. Without them a ResourceQuota rejects the pod and autoscalers cannot
// compute its utilization. It returns nil if the pod has pod-level resources, which the sum over
// its containers must not exceed.
func (r *Review) smallResources(ctx context.Context) *document.Node {
	pod := r.pod()
	if pod.At("spec", "resources") != nil {
		return nil
	}
	ranges, _ := r.Surroundings.Objects(ctx, surroundings.LimitRange, r.Namespace)
	guaranteed := isGuaranteed(pod)
	var requests, limits []*document.Node
	for _, needed := range defaultAmounts() {
		if guaranteed {
			needed.request = needed.limit
		}
		for _, limitRange := range ranges {
			for _, item := range limitRange.Root.At("spec", "limits").Items() {
				if item.Get("type").Text() == "Container" {
					needed.fit(item)
				}
			}
		}
		requests = append(requests, document.NewString(needed.request.String()).WithKey(needed.resource))
		limits = append(limits, document.NewString(needed.limit.String()).WithKey(needed.resource))
	}
	return document.NewMapping(
		document.NewMapping(limits...).WithKey("limits"),
		document.NewMapping(requests...).WithKey("requests"),
	)
}

// fit clamps the amounts to one LimitRange item. If the item has a maxLimitRequestRatio, the
// request is raised to the limit, which satisfies any ratio.
func (a *resourceAmounts) fit(item *document.Node) {
	if least, ok := quantity(item.At("min", a.resource)); ok {
		a.request, a.limit = larger(a.request, least), larger(a.limit, least)
	}
	if most, ok := quantity(item.At("max", a.resource)); ok {
		a.request, a.limit = smaller(a.request, most), smaller(a.limit, most)
	}
	if item.At("maxLimitRequestRatio", a.resource) != nil {
		a.request = a.limit
	}
}

// quantity parses a resource quantity, which may be a YAML string or number.
func quantity(node *document.Node) (resource.Quantity, bool) {
	if node == nil || node.Kind != document.String && node.Kind != document.Number {
		return resource.Quantity{}, false
	}
	amount, err := resource.ParseQuantity(node.Value)
	return amount, err == nil
}

func larger(a, b resource.Quantity) resource.Quantity {
	if a.Cmp(b) < 0 {
		return b
	}
	return a
}

func smaller(a, b resource.Quantity) resource.Quantity {
	if a.Cmp(b) > 0 {
		return b
	}
	return a
}

// isGuaranteed reports whether a pod is in the Guaranteed QoS class. Adding a container whose
// request is below its limit would demote it.
func isGuaranteed(pod *document.Node) bool {
	containers := 0
	for _, list := range []string{"initContainers", "containers"} {
		for _, container := range pod.At("spec", list).Items() {
			containers++
			for _, name := range []string{"cpu", "memory"} {
				limit, ok := quantity(container.At("resources", "limits", name))
				request, set := quantity(container.At("resources", "requests", name))
				if !ok || set && request.Cmp(limit) != 0 {
					return false
				}
			}
		}
	}
	return containers > 0
}
