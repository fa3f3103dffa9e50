package e2e

// Proves: mutators/init_ordering*.go wait

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// unschedulable keeps pods unscheduled, as if the cluster had to scale up first.
const unschedulable = "sluice.test/no-room"

// noBrokersError is the error that Kafka clients log while no broker is up.
const noBrokersError = `Timed out waiting for a node assignment`

// waiting returns the install flags that enable init ordering with this timeout.
func waiting(timeout string) []string {
	repository, tag := image()
	return []string{"settings.images.wait=" + repository + ":" + tag, "settings.initOrdering.timeout=" + timeout}
}

// Everything is created at once, and ZooKeeper, on which the rest depends, is scheduled last.
func TestAColdStartIsInOrder(t *testing.T) {
	reinstall(t, waiting("15m")...)
	for _, native := range []bool{true, false} {
		kind, job := "classic", "; a Job does not wait, and terminates"
		if native {
			kind, job = "native", "; a Job also waits, and completes"
		}
		t.Run(kind, func(t *testing.T) {
			claim := prove(t, start, fmt.Sprintf("ZooKeeper, brokers and clients start in order when created at once (%s sidecar)", kind))
			claim.ran("ZooKeeper " + zooKeeperVersions(t)[0])
			claim.ran("Kafka " + kafkaOnZooKeeper)
			claim.half(t, without, "brokers exit with 1, `ZooKeeperClientTimeoutException … in state: CONNECTING`, and so do their clients: `"+noBrokersError+"`", func(t *testing.T, namespace string) {
				coldStart(t, namespace, native)
				orders := onlyPod(t, namespace, "app=orders")
				for _, pod := range brokers {
					waitForLog(t, namespace, pod, "kafka", brokerGaveUp)
					exited(t, namespace, pod, "kafka", 1)
				}
				waitForLog(t, namespace, orders, "orders", noBrokersError)
				exited(t, namespace, orders, "orders", 1)
				if native {
					jobEnds(t, namespace, batchv1.JobFailed)
				}
			})
			claim.half(t, with, "each starts once, after its dependency responds"+job, func(t *testing.T, namespace string) {
				coldStart(t, namespace, native)
				orders := onlyPod(t, namespace, "app=orders")
				held := []string{brokers[0], brokers[1], orders}
				if native {
					held = append(held, onlyPod(t, namespace, "job-name=topics"))
				}
				for _, pod := range held {
					begun(t, namespace, pod, waiter(native))
				}
				leavesInTime(t, namespace, brokers[1], waiter(native))
				allowScheduling(t, namespace)

				jobEnds(t, namespace, batchv1.JobComplete)
				waitForLog(t, namespace, orders, "orders", `at work`)
				for _, pod := range slices.Concat(zooKeepers, held) {
					if n := restarts(t, namespace, pod); n > 0 {
						t.Errorf("%s was restarted %d times", pod, n)
					}
				}
				zooKeeper, kafka, client := started(t, namespace, "zookeeper", zooKeepers...), started(t, namespace, "kafka", brokers...), started(t, namespace, "orders", orders)
				if kafka.Before(&zooKeeper) || client.Before(&kafka) {
					t.Errorf("ZooKeeper started at %s, Kafka at %s, and its client at %s", zooKeeper, kafka, client)
				}
			})
		})
	}
}

// waiter returns the name of the init ordering container.
func waiter(native bool) string {
	if native {
		return "sluice-wait"
	}
	return "sluice-gate"
}

func coldStart(t *testing.T, namespace string, native bool) {
	t.Helper()
	apply(t, namespace, "cold-start.yaml", map[string]any{
		"ZooKeeper": zooKeeperVersions(t)[0], "Kafka": kafkaOnZooKeeper, "Native": native, "NoRoom": unschedulable,
	})
}

// allowScheduling lets the blocked pods be scheduled.
func allowScheduling(t *testing.T, namespace string) {
	t.Helper()
	for _, name := range zooKeepers {
		pod, err := getPod(t.Context(), namespace, name)
		if err != nil {
			t.Fatal(err)
		}
		before := pod.DeepCopy()
		pod.Spec.SchedulingGates = nil
		if err := testCluster.Patch(t.Context(), pod, client.MergeFrom(before)); err != nil {
			t.Fatal(err)
		}
	}
}

// onlyPod returns the name of the only pod with a label.
func onlyPod(t *testing.T, namespace, label string) (name string) {
	t.Helper()
	eventually(t, "a pod with "+label, func(ctx context.Context) error {
		pods, err := testCluster.clientset.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: label})
		if err != nil {
			return err
		}
		if len(pods.Items) != 1 {
			return fmt.Errorf("there are %d", len(pods.Items))
		}
		name = pods.Items[0].Name
		return nil
	})
	return name
}

// jobEnds waits for the Job to finish, and fails unless it has the given condition.
func jobEnds(t *testing.T, namespace string, as batchv1.JobConditionType) {
	t.Helper()
	eventually(t, "the end of the Job", func(ctx context.Context) error {
		job := &batchv1.Job{}
		if err := testCluster.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "topics"}, job); err != nil {
			return err
		}
		for _, condition := range job.Status.Conditions {
			if condition.Status == corev1.ConditionTrue && (condition.Type == batchv1.JobComplete || condition.Type == batchv1.JobFailed) {
				if condition.Type != as {
					t.Fatalf("the Job is %s: %s", condition.Type, condition.Message)
				}
				return nil
			}
		}
		return fmt.Errorf("it is %+v", job.Status)
	})
}

// started returns the earliest start time of a container across the pods.
func started(t *testing.T, namespace, container string, pods ...string) (first metav1.Time) {
	t.Helper()
	for _, name := range pods {
		pod, err := getPod(t.Context(), namespace, name)
		if err != nil {
			t.Fatal(err)
		}
		running := status(pod, container).State.Running
		if running == nil {
			t.Fatalf("container %s of %s does not run", container, name)
		}
		if first.IsZero() || running.StartedAt.Before(&first) {
			first = running.StartedAt
		}
	}
	return first
}

// leavesInTime deletes a pod, and fails if the container is killed or outlasts the grace period.
func leavesInTime(t *testing.T, namespace, name, container string) {
	t.Helper()
	watcher, err := testCluster.clientset.CoreV1().Pods(namespace).Watch(t.Context(), metav1.ListOptions{FieldSelector: "metadata.name=" + name})
	if err != nil {
		t.Fatal(err)
	}
	defer watcher.Stop()
	pod, err := getPod(t.Context(), namespace, name)
	if err == nil {
		err = testCluster.Delete(t.Context(), pod)
	}
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, name+" has gone", func(ctx context.Context) error {
		now, err := getPod(ctx, namespace, name)
		if err == nil && now.UID == pod.UID {
			err = errors.New("it is still there")
		}
		return client.IgnoreNotFound(err)
	})
	for event := range watcher.ResultChan() {
		seen, ok := event.Object.(*corev1.Pod)
		if !ok || seen.UID != pod.UID {
			t.Fatalf("%s has gone without a word of %s", name, container)
		}
		last := status(seen, container).State.Terminated
		if last == nil {
			continue
		}
		if last.ExitCode != 0 || seen.DeletionTimestamp == nil || seen.DeletionTimestamp.Before(&last.FinishedAt) {
			t.Errorf("container %s of %s ended with %d at %s, and the pod had until %s", container, name, last.ExitCode, last.FinishedAt, seen.DeletionTimestamp)
		}
		return
	}
}
