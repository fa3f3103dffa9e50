package apiserver

import (
	"context"
	"fmt"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/settings"
)

// ensembleIn runs three ZooKeeper servers. Only the pods keep a sidecar, as if Istio had injected it.
func ensembleIn(t *testing.T, namespace string, sidecars bool) {
	t.Helper()
	for _, definition := range istioKinds(t, companionKinds) {
		installKind(t, definition)
	}
	set := statefulSet(namespace, zookeeper())
	set.Spec.Replicas, set.Spec.UpdateStrategy.Type = new(int32(3)), "OnDelete"
	if sidecars {
		set.Spec.Template.Spec = withSidecar(&corev1.Pod{Spec: set.Spec.Template.Spec}).Spec
	}
	createAll(t, set, &corev1.Service{ObjectMeta: named(namespace, "zookeeper"), Spec: corev1.ServiceSpec{
		ClusterIP: corev1.ClusterIPNone, Selector: set.Spec.Template.Labels,
		Ports: []corev1.ServicePort{{Name: "tcp-client", Port: 2181}, {Name: "tcp-follower", Port: 2888}, {Name: "tcp-election", Port: 3888}},
	}})
	pods(t, "the ensemble", namespace, 3)
	eventually(t, "the template", func(ctx context.Context) error {
		set = get(t, set, namespace, set.Name)
		set.Spec.Template.Spec.InitContainers = nil
		return plane.client.Update(ctx, set)
	})
}

// requireMTLS makes one port of the ensemble STRICT.
func requireMTLS(t *testing.T, namespace, port string) {
	t.Helper()
	policy := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "security.istio.io/v1", "kind": "PeerAuthentication", "metadata": map[string]any{"name": "closed", "namespace": namespace},
		"spec": map[string]any{
			"selector":      map[string]any{"matchLabels": map[string]any{"app": "zookeeper"}},
			"portLevelMtls": map[string]any{port: map[string]any{"mode": "STRICT"}},
		},
	}}
	eventually(t, "the policy", func(ctx context.Context) error { return plane.client.Create(ctx, policy.DeepCopy()) })
}

func TestRestartThatAddsSidecarsIsRefusedUnderStrictMTLS(t *testing.T) {
	namespace, config := newNamespace(t, inMesh, nil), adminConfig(t)
	ensembleIn(t, namespace, false)
	asked(t, "plan", namespace, config, "roll back: kubectl label --overwrite namespace "+namespace+" istio-injection- && ", 0)
	requireMTLS(t, namespace, "3888")
	cause := "PeerAuthentication " + namespace + "/closed: STRICT"
	asked(t, "plan", namespace, config, "Do not restart StatefulSet "+namespace+"/zookeeper", 0)
	asked(t, "audit", namespace, config, "[audit/restart-cuts-off-peers]", 1)
	for _, flags := range []string{"", "--dry-run", "--all --allow-downtime"} {
		asked(t, "restart "+flags, namespace, config, cause, 1)
	}
}

func TestRestartThatCutsOffAClientNeedsConsent(t *testing.T) {
	namespace, config := newNamespace(t, inMesh, nil), adminConfig(t)
	ensembleIn(t, namespace, false)
	requireMTLS(t, namespace, "2181")
	client := webPod(namespace, "shop")
	client.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "ZOOKEEPER", Value: "zookeeper:2181"}}
	runPod(t, client, 7, nil)
	asked(t, "restart --all --dry-run", namespace, config, "[audit/restart-cuts-off-clients]", 1)
	asked(t, "restart --all --allow-downtime --dry-run", namespace, config, "Would restart 3 pods", 0)
}

func TestPlanListsPodsThatWouldLoseTheirSidecar(t *testing.T) {
	namespace := newNamespace(t, nil, nil)
	ensembleIn(t, namespace, true)
	steps := planned(t, namespace, settings.Default())
	undo := fmt.Sprintf("kubectl label --overwrite namespace %s %s=enabled", namespace, mesh.InjectionLabel)
	if len(steps) != 1 || len(steps[0].Pods) != 3 || !strings.Contains(steps[0].Warning, "removes the sidecar") || steps[0].Back[0] != undo {
		t.Fatalf("%+v", steps)
	}

	// With enableNamespacesByDefault, Istio injects without a label.
	createForTest(t, &admissionregistrationv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "istio-" + namespace},
		Webhooks: []admissionregistrationv1.MutatingWebhook{{
			Name: "auto.sidecar-injector.istio.io", AdmissionReviewVersions: []string{"v1"},
			SideEffects: new(admissionregistrationv1.SideEffectClassNone), FailurePolicy: new(admissionregistrationv1.Ignore),
			ClientConfig:      admissionregistrationv1.WebhookClientConfig{Service: &admissionregistrationv1.ServiceReference{Namespace: namespace, Name: "istiod"}},
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: namespace}},
			Rules: []admissionregistrationv1.RuleWithOperations{{
				Operations: []admissionregistrationv1.OperationType{admissionregistrationv1.Create},
				Rule:       admissionregistrationv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}},
			}},
		}},
	})
	if steps := planned(t, namespace, settings.Default()); len(steps) > 0 && steps[0].Warning != "" {
		t.Errorf("%+v", steps)
	}
}
