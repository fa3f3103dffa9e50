package e2e

// Proves: mutators/shutdown_order.go

import (
	"regexp"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	kraftStarted = `Kafka Server started`
	killed       = 137 // 128 + SIGKILL
	terminated   = 143 // 128 + SIGTERM, the exit code of a JVM after a clean shutdown
)

// kraftEnded is the last log line of a clean shutdown.
var kraftEnded = regexp.MustCompile(`\[BrokerServer id=\d+\] shut down completed`)

// A broker asks the controller to move its partition leadership before it stops. Without its
// sidecar, it retries for longer than any grace period. A broker with nothing to move finishes
// before its sidecar exits.
func TestRollingRestartIsControlled(t *testing.T) {
	claim := prove(t, shutdown, "KRaft brokers complete a controlled shutdown that takes longer than the sidecar's five-second drain (classic sidecar)")
	claim.ran("Kafka " + kafkaNewest)
	claim.half(t, without, "each broker cannot reach the controller, and is killed after the grace period (exit code 137)",
		func(t *testing.T, namespace string) {
			for pod, end := range rollingRestart(t, namespace, false) {
				if end.code != killed || end.controlled() {
					t.Errorf("%s ended with %d, controlled %t:\n%s", pod, end.code, end.controlled(), tail(end.log, 30))
				}
			}
		})
	claim.half(t, with, "each broker moves its leadership and exits cleanly (exit code 143)", func(t *testing.T, namespace string) {
		for pod, end := range rollingRestart(t, namespace, false) {
			if end.code != terminated || !end.controlled() {
				t.Errorf("%s ended with %d, controlled %t:\n%s", pod, end.code, end.controlled(), tail(end.log, 30))
			}
		}
	})
}

// An end describes how a container terminated.
type end struct {
	code int32
	log  string
}

func (e end) controlled() bool { return kraftEnded.MatchString(e.log) }

// rollingRestart restarts two brokers in turn, and returns how each terminated.
func rollingRestart(t *testing.T, namespace string, native bool) map[string]end {
	t.Helper()
	apply(t, namespace, "kafka-kraft.yaml", map[string]any{"Version": kafkaNewest, "Native": native})
	logs := map[string]*transcript{}
	for _, pod := range brokers {
		meshed(t, namespace, pod)
		waitForLog(t, namespace, pod, "kafka", kraftStarted)
		logs[pod] = follow(t, namespace, pod, "kafka")
	}
	codes := watchEnds(t, namespace, "kafka")
	var set appsv1.StatefulSet
	if err := testCluster.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "kafka"}, &set); err != nil {
		t.Fatal(err)
	}
	// The same as kubectl rollout restart.
	restarted := set.DeepCopy()
	restarted.Spec.Template.Annotations["kubectl.kubernetes.io/restartedAt"] = time.Now().UTC().Format(time.RFC3339)
	if err := testCluster.Patch(t.Context(), restarted, client.MergeFrom(&set)); err != nil {
		t.Fatal(err)
	}
	ends := map[string]end{}
	for range brokers {
		select {
		case ended := <-codes:
			<-logs[ended.pod].ended
			ends[ended.pod] = end{ended.code, logs[ended.pod].String()}
		case <-time.After(waitTimeout):
			t.Fatalf("of the brokers only %d have ended", len(ends))
		}
	}
	return ends
}

type ended struct {
	pod  string
	code int32
}

// watchEnds watches how a container terminates in each existing pod, because that status is deleted
// with the pod.
func watchEnds(t *testing.T, namespace, container string) <-chan ended {
	t.Helper()
	pods := testCluster.clientset.CoreV1().Pods(namespace)
	list, err := pods.List(t.Context(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	open := map[types.UID]bool{}
	for i := range list.Items {
		open[list.Items[i].UID] = true
	}
	watcher, err := pods.Watch(t.Context(), metav1.ListOptions{ResourceVersion: list.ResourceVersion})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(watcher.Stop)
	ends := make(chan ended, len(list.Items))
	go func() {
		for event := range watcher.ResultChan() {
			pod, ok := event.Object.(*corev1.Pod)
			if !ok || !open[pod.UID] {
				continue
			}
			if last := status(pod, container).State.Terminated; last != nil {
				ends <- ended{pod.Name, last.ExitCode}
				delete(open, pod.UID)
			} else if event.Type == watch.Deleted {
				ends <- ended{pod.Name, -1}
				delete(open, pod.UID)
			}
		}
	}()
	return ends
}
