package mutators

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

const ephemeralStorage = "ephemeral-storage"

// amounts is a container's request and limit for one resource. Each is nil if it is not set.
type amounts struct {
	resource       string
	request, limit *resource.Quantity
}

// smallAmounts returns what an injected container needs. It runs one small program, and the limits
// leave headroom for the container runtime to start it.
func smallAmounts() resources {
	return resources{
		{"cpu", new(resource.MustParse("10m")), new(resource.MustParse("100m"))},
		{"memory", new(resource.MustParse("16Mi")), new(resource.MustParse("64Mi"))},
		{ephemeralStorage, new(resource.MustParse("16Mi")), new(resource.MustParse("64Mi"))},
	}
}

// resources are a container's requests and limits.
type resources []amounts

// node returns the container's resources field, or nil if it would be empty.
func (all resources) node() *document.Node {
	var requests, limits, fields []any
	for _, each := range all {
		if each.request != nil {
			requests = append(requests, each.resource, each.request.String())
		}
		if each.limit != nil {
			limits = append(limits, each.resource, each.limit.String())
		}
	}
	if limits != nil {
		fields = append(fields, "limits", mapping(limits...))
	}
	if requests != nil {
		fields = append(fields, "requests", mapping(requests...))
	}
	if fields == nil {
		return nil
	}
	return mapping(fields...)
}

// injectedResources returns requests and limits that pass every ResourceQuota and LimitRange that the
// application passes, and keep the pod's QoS class. An init container that stays within the
// application's amounts adds nothing to the pod's, because the two never run at the same time.
func (r *Review) injectedResources(ctx context.Context, isInit bool) (all resources) {
	pod := r.pod()
	ranges, complete := r.Surroundings.Objects(ctx, surroundings.LimitRange, r.Namespace)
	items, podItems := limitItems(ranges, "Container"), limitItems(ranges, "Pod")
	// The sum over the containers must not exceed pod-level resources.
	podLevel := pod.At("spec", "resources") != nil
	if podLevel && !isInit {
		return nil
	}
	bestEffort, guaranteed := qosClass(pod, items)
	for _, needed := range smallAmounts() {
		own := amountsOf(r.application(), needed.resource, items)
		if !complete && len(ranges) == 0 && r.inAdmission() {
			// Only another container's amounts are sure to fit a LimitRange that cannot be listed.
			// Manifests would keep such a copy after the original shrinks, so they get the small ones.
			if !isInit {
				own = amountsOf(r.Workload.Sidecar.Container, needed.resource, nil)
			}
			all = append(all, own)
			continue
		}
		podMinimum, podMaximum, podRatio := constrains(podItems, "min", needed.resource), constrains(podItems, "max", needed.resource),
			constrains(podItems, "maxLimitRequestRatio", needed.resource)
		// A pod's limit is the sum over the containers that have one, so ours alone could violate a
		// LimitRange of type Pod, or get the pod evicted for its storage.
		if bestEffort || podLevel || podMinimum || podMaximum || podRatio || needed.resource == ephemeralStorage {
			if own.limit == nil {
				needed.limit = nil
			}
			if own.request == nil {
				continue
			}
		}
		needed.fit(own, items, guaranteed || podRatio && !isInit && own.limit != nil)
		all = append(all, needed)
	}
	return all
}

// inAdmission reports whether the object is a pod that the API server has defaulted but not yet stored.
func (r *Review) inAdmission() bool {
	pod := r.pod()
	return pod.Get("kind").Text() == "Pod" && pod.At("metadata", "uid").Text() == "" && r.application().Get("terminationMessagePath") != nil
}

// constrains reports whether any LimitRange item has a constraint, such as min, for a resource.
func constrains(items []*document.Node, constraint, name string) bool {
	return slices.ContainsFunc(items, func(item *document.Node) bool { return item.At(constraint, name) != nil })
}

// fit raises the amounts to the minimums of LimitRange items, and lowers them to the application's.
// The application meets every maximum and ratio, so a request as close to the limit as its own does too.
func (a *amounts) fit(own amounts, items []*document.Node, guaranteed bool) {
	for _, item := range items {
		if least := quantity(item.At("min", a.resource)); least != nil {
			a.request, a.limit = atLeast(a.request, least), atLeast(a.limit, least)
		}
		guaranteed = guaranteed || item.At("maxLimitRequestRatio", a.resource) != nil
	}
	a.limit = atMost(a.limit, own.limit)
	if guaranteed {
		a.request = cmp.Or(a.limit, a.request)
	}
	if !guaranteed || own.limit != nil {
		a.request = atMost(a.request, own.request)
	}
	a.request = atMost(a.request, a.limit)
}

// podLimitExceeded names the constraint of a LimitRange of type Pod that a gate container would
// violate, or returns "".
func (r *Review) podLimitExceeded(ctx context.Context) string {
	ranges, _ := r.Surroundings.Objects(ctx, surroundings.LimitRange, r.Namespace)
	for _, item := range limitItems(ranges, "Pod") {
		for _, gate := range r.injectedResources(ctx, false) {
			var request, limit resource.Quantity
			running := []amounts{gate}
			for _, container := range containersOf(r.pod()) {
				if container.Parent().Key == "containers" || container.Get("restartPolicy").Text() == "Always" {
					running = append(running, amountsOf(container, gate.resource, limitItems(ranges, "Container")))
				}
			}
			for _, each := range running {
				request.Add(*cmp.Or(each.request, &resource.Quantity{}))
				limit.Add(*cmp.Or(each.limit, &resource.Quantity{}))
			}
			if most := quantity(item.At("max", gate.resource)); most != nil && (limit.Cmp(*most) > 0 || request.Cmp(*most) > 0) {
				return fmt.Sprintf("a LimitRange's maximum %s of %s", gate.resource, most)
			}
			ratio := quantity(item.At("maxLimitRequestRatio", gate.resource))
			if ratio != nil && limit.AsApproximateFloat64() > ratio.AsApproximateFloat64()*request.AsApproximateFloat64() {
				return fmt.Sprintf("a LimitRange's maxLimitRequestRatio of %s for %s", ratio, gate.resource)
			}
		}
	}
	return ""
}

// limitItems returns the items of LimitRanges that have a type.
func limitItems(ranges []surroundings.Object, kind string) (items []*document.Node) {
	for _, limitRange := range ranges {
		for _, item := range limitRange.Root.At("spec", "limits").Items() {
			if item.Get("type").Text() == kind {
				items = append(items, item)
			}
		}
	}
	return items
}

// amountsOf returns a container's amounts with the defaults that the API server applies to the
// container and to LimitRange items. Templates and files do not have them yet.
func amountsOf(container *document.Node, name string, items []*document.Node) amounts {
	limit := quantity(container.At("resources", "limits", name))
	request := cmp.Or(quantity(container.At("resources", "requests", name)), limit)
	for _, item := range items {
		byDefault := cmp.Or(quantity(item.At("default", name)), quantity(item.At("max", name)))
		limit = cmp.Or(limit, byDefault)
		request = cmp.Or(request, quantity(item.At("defaultRequest", name)), byDefault, quantity(item.At("min", name)))
	}
	return amounts{name, request, limit}
}

// qosClass reports whether a pod is in the BestEffort or the Guaranteed QoS class. A request would take
// it out of the first, and a request below the limit out of the second.
func qosClass(pod *document.Node, items []*document.Node) (bestEffort, guaranteed bool) {
	bestEffort, guaranteed = true, true
	for _, container := range containersOf(pod) {
		for _, name := range []string{"cpu", "memory"} {
			has := amountsOf(container, name, items)
			bestEffort = bestEffort && isZero(has.request) && isZero(has.limit)
			guaranteed = guaranteed && !isZero(has.limit) && has.request.Cmp(*has.limit) == 0
		}
	}
	return bestEffort, guaranteed
}

func containersOf(pod *document.Node) []*document.Node {
	return slices.Concat(pod.At("spec", "initContainers").Items(), pod.At("spec", "containers").Items())
}

// quantity parses a resource quantity, which may be a YAML string or number. It returns nil for
// anything else.
func quantity(node *document.Node) *resource.Quantity {
	if node == nil || node.Kind != document.String && node.Kind != document.Number {
		return nil
	}
	amount, err := resource.ParseQuantity(node.Value)
	if err != nil {
		return nil
	}
	return &amount
}

func isZero(amount *resource.Quantity) bool { return amount == nil || amount.IsZero() }

// atLeast and atMost bound an amount, if both are set.
func atLeast(amount, least *resource.Quantity) *resource.Quantity {
	if amount != nil && least != nil && amount.Cmp(*least) < 0 {
		return least
	}
	return amount
}

func atMost(amount, most *resource.Quantity) *resource.Quantity {
	if amount != nil && most != nil && amount.Cmp(*most) > 0 {
		return most
	}
	return amount
}
