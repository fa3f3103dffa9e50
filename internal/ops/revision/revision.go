// Package revision knows from which template a StatefulSet creates a pod. It finds the templates that
// an eviction would roll out although they were held back, and keeps track of the user's consent.
package revision

import (
	"cmp"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// PodNames returns the names of the pods that a StatefulSet should have, by ordinal.
func PodNames(set *appsv1.StatefulSet) (names []string) {
	first := cmp.Or(set.Spec.Ordinals, &appsv1.StatefulSetOrdinals{}).Start
	for i := range *cmp.Or(set.Spec.Replicas, new(int32(1))) {
		names = append(names, set.Name+"-"+strconv.Itoa(int(first+i)))
	}
	return names
}

// OnDelete reports whether Kubernetes leaves it to others to replace the pods.
func OnDelete(set *appsv1.StatefulSet) bool {
	return set.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType
}

// Observed reports whether the revisions in the status are those of the present spec.
func Observed(set *appsv1.StatefulSet) bool { return set.Status.ObservedGeneration >= set.Generation }

// Outdated reports whether a pod was created from another template than the newest.
func Outdated(set *appsv1.StatefulSet, pod *corev1.Pod) bool {
	return set.Status.UpdateRevision != "" && of(pod) != set.Status.UpdateRevision
}

// Partitioned reports whether the partition of a rolling update keeps the newest template from a pod.
func Partitioned(set *appsv1.StatefulSet, pod string) bool {
	return !OnDelete(set) && slices.Index(PodNames(set), pod) < partition(set)
}

func partition(set *appsv1.StatefulSet) int {
	return int(*cmp.Or(cmp.Or(set.Spec.UpdateStrategy.RollingUpdate, &appsv1.RollingUpdateStatefulSetStrategy{}).Partition, new(int32)))
}

func of(pod *corev1.Pod) string { return pod.Labels[appsv1.StatefulSetRevisionLabel] }

// next returns the revision from which a pod would be created now. Below a partition, that is the
// last one that was fully rolled out, whichever the previous pod had.
func next(set *appsv1.StatefulSet, pod string) string {
	if Partitioned(set, pod) {
		return set.Status.CurrentRevision
	}
	return set.Status.UpdateRevision
}

// keeps reports whether a pod of that revision is known to get the same one again.
func keeps(set *appsv1.StatefulSet, pod, revision string) bool {
	return Observed(set) && revision == next(set, pod)
}
