package e2e

// Proves: internal/webhook/configuration.go internal/webhook/scope.go internal/webhook/mutating_policy.go charts/sluice/templates/*webhookconfiguration.yaml charts/sluice/templates/mutatingadmissionpolicy.yaml

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/mutators"
)

// The webhook may be down, or accept connections without responding. Pods must be created in both
// cases, and unrelated pods must not be sent to it.
func TestPodsAreCreatedDuringAnOutage(t *testing.T) {
	claim := prove(t, outage, "Pods are created while the webhook is down or hangs, and unrelated pods are not sent to it")
	away := map[string]func(*testing.T, string){"gone": stopSluice, "hanging": hangSluice}
	for name, take := range away {
		t.Run(name, func(t *testing.T) {
			namespace := newNamespace(t, with)
			take(t, namespace)
			before := failedOpen(t)
			for range 20 {
				dryCreate(t, otherPod(namespace))
			}
			if after := failedOpen(t); after != before {
				t.Errorf("%v calls failed for pods that are none of Sluice's business", after-before)
			}
			pod := zooKeeperPod(namespace)
			warned.take()
			create(t, pod)
			if touched(pod) {
				t.Error("the pod was patched while the webhook was down")
			}
			if done := pod.Annotations[mutators.PolicyAnnotation]; !strings.Contains(done, "service-links/disabled") {
				t.Errorf("the policy did %q", done)
			}
			if output := strings.Join(warned.take(), "\n"); !strings.Contains(output, "Sluice") {
				t.Errorf("no warning about the unreviewed pod: %q", output)
			}
			if failedOpen(t) == before {
				t.Error("the API server has not noticed that the webhook is unavailable")
			}
		})
	}
	if t.Failed() {
		return
	}
	claim.saw(without, "Kafka and ZooKeeper pods get the admission policy's simple patches and a warning; 20 other pods caused no call")
	t.Run("back", func(t *testing.T) {
		namespace := newNamespace(t, with)
		eventually(t, "patched pods", func(ctx context.Context) error {
			pod := zooKeeperPod(namespace)
			if err := testCluster.Create(ctx, pod, client.DryRunAll); err != nil {
				return err
			}
			if !touched(pod) {
				return errors.New("pods are not patched")
			}
			return nil
		})
	})
	if !t.Failed() {
		claim.saw(with, "once the webhook is back, new pods are patched again")
	}
}

func otherPod(namespace string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "other-"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "registry.example.com/web:1"}}},
	}
}

func dryCreate(t *testing.T, object client.Object) {
	t.Helper()
	if err := testCluster.Create(t.Context(), object, client.DryRunAll); err != nil {
		t.Fatal(err)
	}
}

// stopSluice stops the webhook's only replica during the test.
func stopSluice(t *testing.T, _ string) {
	t.Helper()
	scale(t, 0)
	t.Cleanup(func() { scale(t, 1) })
}

func scale(t *testing.T, replicas int32) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: sluiceNamespace, Name: sluiceName}}
	patch := client.RawPatch("application/merge-patch+json", fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas))
	if err := testCluster.Patch(ctx, deployment, patch); err != nil {
		t.Fatal(err)
	}
	for ctx.Err() == nil {
		var pods corev1.PodList
		if err := testCluster.List(ctx, &pods, client.InNamespace(sluiceNamespace)); err != nil {
			t.Fatal(err)
		}
		there, ready := 0, 0
		for i := range pods.Items {
			pod := &pods.Items[i]
			if pod.Spec.Containers[0].Name != sluiceName {
				continue
			}
			there++
			if status(pod, sluiceName).Ready && pod.DeletionTimestamp == nil {
				ready++
			}
		}
		if there == int(replicas) && ready == there {
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
	t.Fatalf("Sluice does not have %d replicas", replicas)
}

// hangSluice points the API server at a listener that accepts connections and never responds.
func hangSluice(t *testing.T, namespace string) {
	t.Helper()
	silent := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: sluiceNamespace, Name: "silent", Labels: map[string]string{"app": "silent"}},
		Spec: corev1.PodSpec{
			TerminationGracePeriodSeconds: new(int64(1)),
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(1000)), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: "silent", Image: "apache/kafka:" + kafkaNewest,
				Command: []string{"sh", "-c", fmt.Sprintf("tail -f /dev/null | nc -lk -p %d", webhookPort)},
				Ports:   []corev1.ContainerPort{{Name: "webhook", ContainerPort: webhookPort}},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
			}},
		},
	}
	create(t, silent)
	running(t, sluiceNamespace, silent.Name, "silent")
	service := &corev1.Service{}
	if err := testCluster.Get(t.Context(), client.ObjectKey{Namespace: sluiceNamespace, Name: sluiceName}, service); err != nil {
		t.Fatal(err)
	}
	before := service.Spec.Selector
	service.Spec.Selector = silent.Labels
	if err := testCluster.Update(t.Context(), service); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx := context.Background()
		service.Spec.Selector = before
		if err := errors.Join(testCluster.Update(ctx, service), testCluster.Delete(ctx, silent)); err != nil {
			t.Errorf("Sluice is cut off: %v", err)
		}
	})
	// The API server reuses connections, on which the webhook would still respond.
	stopSluice(t, namespace)
	eventually(t, "calls that fail open", func(ctx context.Context) error {
		pod := zooKeeperPod(namespace)
		if err := testCluster.Create(ctx, pod, client.DryRunAll); err != nil {
			return err
		}
		if touched(pod) {
			return errors.New("they are still answered")
		}
		return nil
	})
}

// failedOpen returns the API server's count of failed-open calls to the mutating webhook.
func failedOpen(t *testing.T) float64 {
	t.Helper()
	text, err := testCluster.clientset.RESTClient().Get().AbsPath("/metrics").DoRaw(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	sum := 0.0
	for _, metric := range families["apiserver_admission_webhook_fail_open_count"].GetMetric() {
		for _, label := range metric.GetLabel() {
			if label.GetName() == "name" && label.GetValue() == "pods.sluice.dev" {
				sum += metric.GetCounter().GetValue()
			}
		}
	}
	return sum
}
