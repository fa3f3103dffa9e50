package apiserver

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/settings"
)

// runPod creates a pod and gives it an address, as a kubelet would.
func runPod(t *testing.T, pod *corev1.Pod, number int, annotations map[string]string) {
	t.Helper()
	pod.Annotations = annotations
	if err := plane.client.Create(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: fmt.Sprintf("10.9.0.%d", number)}
	if err := plane.client.Status().Update(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
}

func TestAuditCountsTheModesThatPodsRunIn(t *testing.T) {
	namespace := newNamespace(t, map[string]string{mesh.DataplaneModeLabel: "ambient", mesh.InjectionLabel: "disabled"}, nil)
	enrolled := map[string]string{mesh.RedirectionAnnotation: "enabled"}
	runPod(t, zookeeperPod(namespace, "enrolled"), 1, enrolled)
	runPod(t, withSidecar(zookeeperPod(namespace, "old")), 2, nil)
	config := adminConfig(t)
	asked(t, "audit", namespace, config, "mesh: ambient", 0)
	asked(t, "audit -o html", namespace, config, "Kafka and ZooKeeper pods: 1 sidecar, 1 ambient.", 0)
	asked(t, "audit -o json", namespace, config, `"mesh": "ambient"`, 0)

	runPod(t, zookeeperPod(namespace, "missed"), 3, nil)
	asked(t, "audit", namespace, config, "pods: 3 (1 sidecar, 1 ambient, 1 outside the mesh)", 1)
	asked(t, "audit", namespace, config, "[audit/not-enrolled]", 1)
}

func TestPreviewRestartsTheRunningPodsInAmbientMode(t *testing.T) {
	for _, definition := range istioKinds(t, companionKinds) {
		installKind(t, definition)
	}
	namespace := newNamespace(t, inMesh, nil)
	injected := map[string]string{"sidecar.istio.io/status": "{}"}
	server, client := withSidecar(zookeeperPod(namespace, "zookeeper-0")), withSidecar(webPod(namespace, "shop"))
	server.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: "zookeeper", UID: "1", Controller: new(true)}}
	client.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "ZOOKEEPER", Value: "zookeeper:2181"}}
	runPod(t, server, 4, injected)
	runPod(t, client, 5, injected)
	createForTest(t, &corev1.Service{ObjectMeta: named(namespace, "zookeeper"), Spec: corev1.ServiceSpec{
		ClusterIP: corev1.ClusterIPNone, PublishNotReadyAddresses: true, Selector: server.Labels,
		Ports: []corev1.ServicePort{{Name: "tcp-client", Port: 2181}, {Name: "tcp-follower", Port: 2888}, {Name: "tcp-election", Port: 3888}},
	}})
	strict := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "security.istio.io/v1", "kind": "PeerAuthentication",
		"metadata": map[string]any{"name": "default", "namespace": namespace}, "spec": map[string]any{"mtls": map[string]any{"mode": "STRICT"}},
	}}
	eventually(t, "the policy", func(ctx context.Context) error { return plane.client.Create(ctx, strict.DeepCopy()) })

	config, assume := adminConfig(t), " --assume-ambient "+namespace
	asked(t, "audit", namespace, config, "pods: 1 sidecar. Client workloads: 1 sidecar.", 0)
	asked(t, "audit"+assume, namespace, config, "pods: 1 ambient. Client workloads: 1 ambient.", 1)
	asked(t, "audit"+assume, namespace, config, "during the rolling restart, while only some pods are in ambient mode", 1)
	asked(t, "audit -o json"+assume, namespace, config, `"assumes": "namespace `+namespace+" has the label", 1)
	asked(t, "can-connect shop zookeeper:2181"+assume, namespace, config, "yes: shop can connect", 0)
	asked(t, "can-connect"+assume, namespace, config, "during the rolling restart", 1)
	asked(t, "audit --assume-ambient absent", namespace, config, `--assume-ambient: namespace "absent"`, 2)
}

func TestPlanLeavesPatchedAmbientPodsAlone(t *testing.T) {
	namespace := newNamespace(t, map[string]string{mesh.DataplaneModeLabel: "ambient"}, nil)
	newGate(t, namespace, settings.Default())
	set := statefulSet(namespace, zookeeper())
	set.Spec.Template.Annotations = map[string]string{mesh.RedirectionAnnotation: "enabled"} // as istio-cni sets it
	if err := plane.client.Create(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	running := pods(t, "both", namespace, 2)
	for i := range running {
		running[i].Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: fmt.Sprintf("10.9.1.%d", i+1)}
		if err := plane.client.Status().Update(t.Context(), &running[i]); err != nil {
			t.Fatal(err)
		}
	}
	if steps := planned(t, namespace, settings.Default()); len(steps) > 0 {
		t.Errorf("%+v", steps)
	}
}

func TestPlanWarnsOfARestartThatRemovesSidecars(t *testing.T) {
	namespace := newNamespace(t, map[string]string{mesh.DataplaneModeLabel: "ambient"}, nil)
	set := statefulSet(namespace, zookeeper())
	set.Spec.Replicas = new(int32(0))
	if err := plane.client.Create(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	old := withSidecar(zookeeperPod(namespace, "old"))
	old.Labels = set.Spec.Template.Labels
	runPod(t, old, 6, nil)
	if steps := planned(t, namespace, settings.Default()); len(steps) != 1 || !strings.Contains(steps[0].Warning, "from sidecar to ambient") {
		t.Errorf("%+v", steps)
	}
}
