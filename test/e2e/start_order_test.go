package e2e

// Proves: mutators/hold_application.go mutators/proxy_config.go

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// brokers are the pod names of two brokers.
var brokers = []string{"kafka-0", "kafka-1"}

const (
	brokerStarted = `\[KafkaServer id=\d+\] started`
	brokerGaveUp  = `ZooKeeperClientTimeoutException: Timed out waiting for connection while in state: CONNECTING`
)

// A broker in ZooKeeper mode waits 18 seconds for its connection, and has no network until its
// sidecar is ready.
func TestBrokersOutlastALateProxy(t *testing.T) {
	claim := prove(t, start, "Brokers in ZooKeeper mode start when their sidecar is slow (classic sidecar)")
	claim.ran("Kafka " + kafkaOnZooKeeper)
	claim.half(t, without, "they exit with 1: `ZooKeeperClientTimeoutException … in state: CONNECTING`", func(t *testing.T, namespace string) {
		release := startBeforeProxy(t, namespace, false)
		for _, pod := range brokers {
			waitForLog(t, namespace, pod, "kafka", brokerGaveUp)
			exited(t, namespace, pod, "kafka", 1)
		}
		release()
		for _, pod := range brokers {
			meshed(t, namespace, pod)
			waitForLog(t, namespace, pod, "kafka", brokerStarted)
			if restarts(t, namespace, pod) == 0 {
				t.Errorf("%s was not restarted", pod)
			}
		}
	})
	claim.half(t, with, "they start once the sidecar is ready, without a restart", func(t *testing.T, namespace string) {
		startedAfter(t, namespace, startBeforeProxy(t, namespace, false)())
	})
}

// A native sidecar starts before the application anyway, and ignores
// holdApplicationUntilProxyStarts.
func TestBrokersWithANativeSidecarNeedNoHold(t *testing.T) {
	claim := prove(t, start, "The same with a native sidecar, which needs no patch")
	claim.ran("Kafka " + kafkaOnZooKeeper)
	for _, h := range []half{without, with} {
		claim.half(t, h, "they start once the sidecar is ready, without a restart", func(t *testing.T, namespace string) {
			startedAfter(t, namespace, startBeforeProxy(t, namespace, true)())
		})
	}
}

// startBeforeProxy starts ZooKeeper, and brokers whose sidecars stay unready until release is
// called. It returns once the sidecars intercept traffic.
func startBeforeProxy(t *testing.T, namespace string, native bool) (release func() (released metav1.Time)) {
	t.Helper()
	release = delaySidecars(t, namespace)
	apply(t, namespace, "zookeeper.yaml", map[string]any{"Version": zooKeeperVersions(t)[0], "Replicas": 1})
	meshed(t, namespace, "zookeeper-0")
	waitForLog(t, namespace, "zookeeper-0", "zookeeper", `binding to port`)
	apply(t, namespace, "kafka-on-zookeeper.yaml", map[string]any{"Version": kafkaOnZooKeeper, "Native": native, "Discovery": lateDiscovery})
	for _, pod := range brokers {
		begun(t, namespace, pod, proxy)
	}
	return release
}

// startedAfter waits until all brokers have started, and fails if one started before released.
func startedAfter(t *testing.T, namespace string, released metav1.Time) {
	t.Helper()
	for _, pod := range brokers {
		meshed(t, namespace, pod)
		waitForLog(t, namespace, pod, "kafka", brokerStarted)
		p, err := getPod(t.Context(), namespace, pod)
		if err != nil {
			t.Fatal(err)
		}
		if started := status(p, "kafka").State.Running; started == nil || started.StartedAt.Before(&released) {
			t.Errorf("%s runs since %+v, and its proxy was held back until %s", pod, started, released)
		}
		if n := restarts(t, namespace, pod); n > 0 {
			t.Errorf("%s was restarted %d times", pod, n)
		}
	}
}

// begun waits for the kubelet's Started Event. The pod status shows the start only after the
// postStart hook has finished.
func begun(t *testing.T, namespace, pod, container string) {
	t.Helper()
	eventually(t, fmt.Sprintf("container %s of %s begins", container, pod), func(ctx context.Context) error {
		var events corev1.EventList
		if err := testCluster.List(ctx, &events, client.InNamespace(namespace)); err != nil {
			return err
		}
		if !slices.ContainsFunc(events.Items, func(e corev1.Event) bool {
			return e.Reason == "Started" && e.InvolvedObject.Name == pod && strings.HasSuffix(e.InvolvedObject.FieldPath, "{"+container+"}")
		}) {
			return errors.New("it has not yet")
		}
		return nil
	})
}

// exited waits until a container has exited with the given code.
func exited(t *testing.T, namespace, pod, container string, code int32) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s exits with %d", pod, code), func(ctx context.Context) error {
		p, err := getPod(ctx, namespace, pod)
		if err != nil {
			return err
		}
		s := status(p, container)
		for _, state := range []corev1.ContainerState{s.State, s.LastTerminationState} {
			if state.Terminated != nil && state.Terminated.ExitCode == code {
				return nil
			}
		}
		return fmt.Errorf("it is %+v", s.State)
	})
}
