package surroundings

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// podInfo describes pods, which are too numerous to watch and are listed on demand.
var podInfo = kindInfo{Kind{"", "Pod"}, "pods", "v1"}

// maxPods bounds the memory that one list of pods takes.
const maxPods = 200

// podListTimeout is half of the webhook timeout. A list takes longer than a get, and giving up
// early admits a pod unchecked.
const podListTimeout = 10 * Moment

// podLister is optional, so that implementations of Surroundings outside this module keep compiling.
type podLister interface {
	PodsWith(ctx context.Context, namespace string, labels []string) (pods []Object, complete bool)
}

// PodsWith returns the unfinished pods of a namespace that have at least one of the label keys.
// complete is false if a lookup failed or was truncated. Files are complete: they have no other pods.
func PodsWith(ctx context.Context, state Surroundings, namespace string, labels []string) (pods []Object, complete bool) {
	for source := state; source != nil; source = unwrap(source) {
		if lister, ok := source.(podLister); ok {
			return lister.PodsWith(ctx, namespace, labels)
		}
		state = source
	}
	all, _ := state.Objects(ctx, podInfo.kind, namespace)
	return slices.DeleteFunc(slices.Clone(all), func(pod Object) bool {
		phase := pod.Root.At("status", "phase").Text()
		return phase == "Succeeded" || phase == "Failed" ||
			!slices.ContainsFunc(labels, func(label string) bool { return pod.Root.At("metadata", "labels", label) != nil })
	}), true
}

// PodsWith lists pods from the API server; see the function of the same name. A label selector has
// no "or", so it makes one request per label, each excluding the pods of the earlier ones.
func (c *Cluster) PodsWith(ctx context.Context, namespace string, labels []string) (pods []Object, complete bool) {
	if namespace == "" {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, max(c.timeout, podListTimeout))
	defer cancel()
	excluded, complete := "", true
	for _, label := range labels {
		list, err := c.live.Resource(podInfo.served()).Namespace(namespace).List(ctx, metav1.ListOptions{
			LabelSelector: excluded + label, FieldSelector: "status.phase!=Succeeded,status.phase!=Failed", Limit: maxPods,
		})
		if err != nil {
			return pods, false
		}
		for i := range list.Items {
			pod, err := strip(&list.Items[i])
			if err != nil {
				return pods, false
			}
			pods = append(pods, pod)
		}
		excluded += "!" + label + ","
		complete = complete && list.GetContinue() == ""
	}
	return pods, complete
}
