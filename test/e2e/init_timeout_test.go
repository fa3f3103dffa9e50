package e2e

// Proves: mutators/init_ordering*.go wait

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// After the timeout, the application starts anyway.
func TestInitOrderingTimesOut(t *testing.T) {
	reinstall(t, waiting("5s")...)
	claim := prove(t, start, "Applications that wait for Kafka still start if it never comes up")
	claim.half(t, without, "they start with no indication of the missing dependency", func(t *testing.T, namespace string) {
		for _, pod := range startWithMissingDependency(t, namespace) {
			running(t, namespace, pod, "app")
			if output := complaints(t, namespace, pod); output != "" {
				t.Errorf("unexpected Event: %s", output)
			}
		}
	})
	claim.half(t, with, "they start after the timeout; an Event and the termination message name the dependency", func(t *testing.T, namespace string) {
		const lacks = "starting the application without its dependencies: no response within 5s: kafka://kafka:9092"
		for _, pod := range startWithMissingDependency(t, namespace) {
			running(t, namespace, pod, "app")
			if n := restarts(t, namespace, pod); n > 0 {
				t.Errorf("%s was restarted %d times", pod, n)
			}
			eventually(t, "an event of "+pod, func(context.Context) error {
				if output := complaints(t, namespace, pod); !strings.Contains(output, lacks) {
					return fmt.Errorf("there is %q", output)
				}
				return nil
			})
		}
		pod, err := getPod(t.Context(), namespace, "native")
		if err != nil {
			t.Fatal(err)
		}
		if last := status(pod, waiter(true)).State.Terminated; last == nil || !strings.Contains(last.Message, lacks) {
			t.Errorf("the termination message is in %+v", last)
		}
	})
}

// startWithMissingDependency starts one pod per sidecar kind that waits for a missing dependency.
func startWithMissingDependency(t *testing.T, namespace string) (pods []string) {
	t.Helper()
	apply(t, namespace, "init-timeout.yaml", map[string]any{"Kafka": kafkaOnZooKeeper, "Sidecars": map[string]bool{"native": true, "classic": false}})
	return []string{"native", "classic"}
}

// complaints returns the pod's Event messages that mention Kafka.
func complaints(t *testing.T, namespace, pod string) string {
	t.Helper()
	var events corev1.EventList
	if err := testCluster.List(t.Context(), &events, client.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}
	var output []string
	for i := range events.Items {
		event := &events.Items[i]
		if event.Type == corev1.EventTypeWarning && event.InvolvedObject.Name == pod && strings.Contains(event.Message, "kafka:9092") {
			output = append(output, event.Message)
		}
	}
	return strings.Join(output, "\n")
}
