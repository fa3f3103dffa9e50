package apiserver

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/settings"
)

// No kubelet runs here, so no server answers. test/e2e restarts real ones.
func TestRestartEvictsNothingThatItCannotVouchFor(t *testing.T) {
	namespace, config := newNamespace(t, inMesh, nil), adminConfig(t)
	set, operated := statefulSet(namespace, zookeeper()), operatedPod(namespace, "events-pool-0")
	set.Spec.Replicas = new(int32(3))
	operated.OwnerReferences = []metav1.OwnerReference{{APIVersion: "core.strimzi.io/v1beta2", Kind: "StrimziPodSet", Name: "events-pool", UID: "1", Controller: new(true)}}
	createAll(t, set, operated)
	before := pods(t, "both", namespace, 4)
	const strimzi = "annotate --overwrite strimzipodset events-pool strimzi.io/manual-rolling-update=true"

	asked(t, "restart events", namespace, config, strimzi, 1)
	asked(t, "restart nothing", namespace, config, `found no Kafka or ZooKeeper workload "nothing"`, 2)
	asked(t, "restart --mutating-configuration absent", namespace, config, "a restart would not apply the plan", 1)
	asked(t, "restart --all --dry-run", namespace, config, "zookeeper-2 is not running, and the other pods are not known to serve", 1)
	markRunning(t, namespace)
	asked(t, "restart --all --allow-downtime --timeout 1ms", namespace, config, "no usable answer from zookeeper-2", 1)
	if get(t, &appsv1.StatefulSet{}, namespace, set.Name).Annotations["sluice.dev/restarting"] == "" {
		t.Error("the restart cannot be resumed")
	}
	patchNamespace(t, namespace, `{"annotations":{"sluice.dev/mode":"shadow"}}`)
	if steps := planned(t, namespace, settings.Default()); len(steps) != 1 {
		t.Errorf("%+v", steps)
	}
	asked(t, "restart", namespace, config, strimzi, 0)
	for i := range before {
		if pod := get(t, &corev1.Pod{}, namespace, before[i].Name); pod.UID != before[i].UID || pod.DeletionTimestamp != nil {
			t.Errorf("%s was evicted", pod.Name)
		}
	}
}
