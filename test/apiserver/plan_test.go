package apiserver

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

func TestPlanListsWhatARestartWouldChangeInASafeOrder(t *testing.T) {
	namespace := newNamespace(t, inMesh, nil)
	old := statefulSet(namespace, zookeeper())
	broker := statefulSet(namespace, corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "a-kafka"}},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "kafka", Image: "docker.io/bitnami/kafka:3.9.0"}}},
	})
	broker.Name = "a-kafka"
	broker.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
	for _, set := range []*appsv1.StatefulSet{old, broker} {
		if err := plane.client.Create(t.Context(), set); err != nil {
			t.Fatal(err)
		}
	}
	pods(t, "both", namespace, 4)
	steps := planned(t, namespace, settings.Default())
	if len(steps) != 2 || steps[0].Object.Name != "zookeeper" || steps[1].Object.Name != "a-kafka" {
		t.Fatalf("%+v", steps)
	}
	if got := strings.Join(steps[0].Pods, " "); got != "zookeeper-1 zookeeper-0" {
		t.Errorf("pods: %s", got)
	}
	if want := "sluice restart -n " + namespace + " statefulset/zookeeper"; steps[0].Commands[0] != want {
		t.Errorf("%q", steps[0].Commands)
	}
	if want := "sluice restart -n " + namespace + " statefulset/a-kafka"; steps[1].Commands[0] != want {
		t.Errorf("%q", steps[1].Commands)
	}
	if back := steps[0].Back; len(back) != 3 || !strings.HasSuffix(back[0], " istio-injection-") ||
		!strings.Contains(back[1], "sluice.dev/mode=off") || !strings.HasSuffix(back[2], "statefulset/zookeeper --all") {
		t.Errorf("%q", steps[0].Back)
	}

	// After a restart with the webhook running, the plan is empty.
	newGate(t, namespace, settings.Default())
	for _, pod := range pods(t, "both", namespace, 4) {
		if err := plane.client.Delete(t.Context(), &pod, client.GracePeriodSeconds(0)); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "an empty plan", func(ctx context.Context) error {
		var list corev1.PodList
		if err := plane.client.List(ctx, &list, client.InNamespace(namespace)); err != nil {
			return err
		}
		if steps := planned(t, namespace, settings.Default()); len(list.Items) < 4 || len(steps) > 0 {
			return fmt.Errorf("%d pods: %+v", len(list.Items), steps)
		}
		return nil
	})
}

// A template does not show that its pods get a native sidecar, which needs no hold.
func TestPlanAsksForNoRestartThatChangesNothing(t *testing.T) {
	namespace := newNamespace(t, inMesh, nil)
	set := statefulSet(namespace, corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "kafka"}},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "kafka", Image: "docker.io/bitnami/kafka:3.9.0"}}},
	})
	set.Name, set.Spec.Replicas = "kafka", new(int32(0))
	if err := plane.client.Create(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	for name, links := range map[string]bool{"settled": false, "early": true} {
		pod := withSidecar(&corev1.Pod{ObjectMeta: named(namespace, name), Spec: *set.Spec.Template.Spec.DeepCopy()})
		pod.Labels, pod.Spec.EnableServiceLinks = set.Spec.Template.Labels, new(links)
		if err := plane.client.Create(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
	}
	steps := planned(t, namespace, settings.Default())
	if len(steps) != 1 || !slices.Equal(steps[0].Pods, []string{"early"}) || len(steps[0].Changes) != 1 || steps[0].Changes[0].Reason != verdict.LinksDisabled {
		t.Fatalf("%+v", steps)
	}
	if typed := strings.Join(steps[0].Commands, "\n"); strings.Contains(typed, "rollout restart") || !strings.Contains(typed, "delete pod early") {
		t.Errorf("of two pods one needs it: %s", typed)
	}
}

// The init ordering container goes after istio-proxy, which a template lacks, so the plan can only
// report a possible change.
func TestPlanNamesWhatIsDecidedAtInjection(t *testing.T) {
	namespace := newNamespace(t, inMesh, nil)
	service := &corev1.Service{ObjectMeta: named(namespace, "zookeeper"), Spec: corev1.ServiceSpec{
		Selector: map[string]string{"app": "zookeeper"}, Ports: []corev1.ServicePort{{Port: 2181}},
	}}
	if err := plane.client.Create(t.Context(), service); err != nil {
		t.Fatal(err)
	}
	newGate(t, namespace, settings.Default())
	broker := waitingBroker(namespace)
	set := statefulSet(namespace, corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "kafka"}}, Spec: broker.Spec})
	if err := plane.client.Create(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	pods(t, "the broker", namespace, 2)
	if steps := planned(t, namespace, settings.Default()); len(steps) > 0 {
		t.Errorf("with the settings that the pods were made with: %+v", steps)
	}
	waiting := settings.Default()
	waiting.Images.Wait = "ghcr.io/sluice-dev/sluice:v1"
	steps := planned(t, namespace, waiting)
	if len(steps) != 1 || len(steps[0].Pods) != 2 || len(steps[0].Changes) > 0 || len(steps[0].AtInjection) != 1 || steps[0].AtInjection[0].Reason != verdict.OrderNoProxy {
		t.Errorf("with a new setting: %+v", steps)
	}
}

func planned(t *testing.T, namespace string, s settings.Settings) []audit.Step {
	t.Helper()
	cluster, err := audit.Read(t.Context(), plane.config, audit.Names{RootNamespace: meshNamespace})
	if err != nil {
		t.Fatal(err)
	}
	plan, err := audit.MakePlan(t.Context(), cluster, s)
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := plan.WriteText(&text, report.NewStyle(false)); err != nil || text.Len() == 0 {
		t.Errorf("%v", err)
	}
	return slices.DeleteFunc(plan.Steps, func(step audit.Step) bool { return step.Object.Namespace != namespace })
}
