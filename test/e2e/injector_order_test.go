package e2e

// Proves: mutators/hold_application.go mutators/added_container.go

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Sluice must run before Istio's injector, which reads its annotations, and is reinvoked
// afterwards.
func TestIstiosInjectorRunsBetweenTwoPassesOfSluice(t *testing.T) {
	claim := prove(t, injector, "Sluice runs before Istio's injector and again after it")
	claim.ran("Kafka " + kafkaNewest)
	claim.half(t, without, "the sidecar is the last container, and nothing waits for it", func(t *testing.T, namespace string) {
		pod := startBroker(t, brokerPod(namespace))
		if first := pod.Spec.Containers[0]; first.Name == proxy || waits(pod) {
			t.Errorf("the containers are %v, and they wait: %t", names(pod), waits(pod))
		}
	})
	claim.half(t, with, "the sidecar is the first container and blocks the next; the second pass changes nothing", func(t *testing.T, namespace string) {
		pod := startBroker(t, brokerPod(namespace))
		held(t, pod)
		if passes := passes(t, namespace); !slices.Equal(passes, []string{"patched", "unchanged"}) {
			t.Errorf("Sluice's passes were %v", passes)
		}
	})
}

// With istioctl kube-inject, a pod has its sidecar before any webhook sees it.
func TestAPodThatCarriesItsSidecarIsOrdered(t *testing.T) {
	claim := prove(t, injector, "A manually injected pod also starts in order")
	claim.ran("Kafka " + kafkaNewest)
	carrying := func(t *testing.T, namespace string) *corev1.Pod {
		pod := brokerPod(newNamespace(t, without))
		if err := testCluster.Create(t.Context(), pod, client.DryRunAll); err != nil {
			t.Fatal(err)
		}
		if !slices.Contains(names(pod), proxy) {
			t.Fatalf("Istio has not injected its proxy: %v", names(pod))
		}
		pod.ObjectMeta = metav1.ObjectMeta{Namespace: namespace, Name: pod.Name, Labels: pod.Labels, Annotations: pod.Annotations}
		pod.Labels["sidecar.istio.io/inject"] = "false"
		return startBroker(t, pod)
	}
	claim.half(t, without, "the sidecar is the last container, and nothing waits for it", func(t *testing.T, namespace string) {
		if pod := carrying(t, namespace); pod.Spec.Containers[0].Name == proxy || waits(pod) {
			t.Errorf("the containers are %v, and they wait: %t", names(pod), waits(pod))
		}
	})
	claim.half(t, with, "the sidecar is the first container and blocks the next", func(t *testing.T, namespace string) {
		held(t, carrying(t, namespace))
	})
}

// brokerPod returns a broker pod that requests a classic sidecar.
func brokerPod(namespace string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, Name: "kafka", Labels: map[string]string{"app": "kafka"},
			Annotations: map[string]string{"sidecar.istio.io/nativeSidecar": "false"},
		},
		Spec: corev1.PodSpec{
			Containers:                    []corev1.Container{{Name: "kafka", Image: "apache/kafka:" + kafkaNewest}},
			TerminationGracePeriodSeconds: new(int64(5)),
		},
	}
}

// startBroker creates the pod, waits until its broker has started without a restart, and returns
// the pod as admitted.
func startBroker(t *testing.T, pod *corev1.Pod) *corev1.Pod {
	t.Helper()
	create(t, pod)
	meshed(t, pod.Namespace, pod.Name)
	waitForLog(t, pod.Namespace, pod.Name, "kafka", kraftStarted)
	return pod
}

// held fails unless there is exactly one sidecar, which starts first, blocks the next container and
// stops last.
func held(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	if !slices.Equal(names(pod), []string{proxy, "kafka"}) || !waits(pod) {
		t.Errorf("the containers are %v, and they wait: %t", names(pod), waits(pod))
	}
	if n := restarts(t, pod.Namespace, pod.Name); n > 0 {
		t.Errorf("the pod's containers were restarted %d times", n)
	}
	var lingers []string
	for _, variable := range pod.Spec.Containers[0].Env {
		if variable.Name == "EXIT_ON_ZERO_ACTIVE_CONNECTIONS" {
			lingers = append(lingers, variable.Value)
		}
	}
	if !slices.Equal(lingers, []string{"true"}) {
		t.Errorf("EXIT_ON_ZERO_ACTIVE_CONNECTIONS is %q", lingers)
	}
}

func names(pod *corev1.Pod) []string {
	var all []string
	for i := range pod.Spec.Containers {
		all = append(all, pod.Spec.Containers[i].Name)
	}
	return all
}

// waits reports whether the sidecar has the postStart hook that blocks the next container.
func waits(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == proxy && c.Lifecycle != nil && c.Lifecycle.PostStart != nil && c.Lifecycle.PostStart.Exec != nil &&
			slices.Contains(c.Lifecycle.PostStart.Exec.Command, "wait")
	})
}

// passes returns the outcomes of the webhook's mutating reviews in a namespace, from its log.
func passes(t *testing.T, namespace string) []string {
	t.Helper()
	var outcomes []string
	eventually(t, "Sluice's log of "+namespace, func(ctx context.Context) error {
		text, err := sluiceLog(ctx)
		if err != nil {
			return err
		}
		outcomes = outcomes[:0]
		for line := range strings.Lines(text) {
			if strings.Contains(line, `"path":"/mutate"`) && strings.Contains(line, `"namespace":"`+namespace+`"`) {
				_, rest, _ := strings.Cut(line, `"outcome":"`)
				outcome, _, _ := strings.Cut(rest, `"`)
				outcomes = append(outcomes, outcome)
			}
		}
		if len(outcomes) < 2 {
			return fmt.Errorf("it tells of %v", outcomes)
		}
		return nil
	})
	return outcomes
}
