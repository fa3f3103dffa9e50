package e2e

// Proves: mutators/principal_builder_phase.go

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mutators"
)

// A phase is a step of the migration to mesh identity.
type phase struct {
	name string
	// proven is true if nodes use mesh identity, and anonymous if User:ANONYMOUS is a super user.
	proven, anonymous bool
}

var (
	plaintext = phase{name: "plaintext", anonymous: true}
	moving    = phase{name: "moving", proven: true, anonymous: true}
	moved     = phase{name: "moved", proven: true}

	// migrationPhases lists the phases of the migration and its rollback, starting from plaintext.
	migrationPhases = []phase{moving, moved, moving, plaintext}
)

// movedShown records that the migration and rollback passed in this run.
var movedShown bool

// Nodes restart one at a time, so the cluster runs in mixed phases. A producer and a consumer group
// run throughout.
func TestIdentityMigrationAndRollback(t *testing.T) {
	l := layout{brokers: 3, accounts: []string{nodes, alice, bob}}
	g := l.begin(t, newNamespace(t, with))
	g.grant(t, l.brokers)
	work := g.work(t)
	group := g.consumes(t)
	for _, next := range migrationPhases {
		g.move(t, next, func(pod string) { group.waitForProgress(t, work, pod+" is "+next.name) })
		if next.proven {
			g.assertAuthorization(t, "once all are "+next.name)
		} else if err := produce(t.Context(), t, g, bob); err != nil {
			t.Errorf("in plaintext every client is a super user, and %s got %v", bob, err)
		}
	}
	work.nothingLost(t)
	movedShown = !t.Failed()
}

// enterPhase sets the phase for new pods in a namespace.
func enterPhase(t *testing.T, namespace string, next phase) {
	t.Helper()
	patch(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}},
		fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, mutators.PhaseAnnotation, next.name))
}

// begin starts a plaintext cluster and waits until it serves requests.
func (l layout) begin(t *testing.T, namespace string) *securedCluster {
	t.Helper()
	enterPhase(t, namespace, plaintext)
	g := l.apply(t, namespace)
	g.willBe(t, plaintext)
	for _, pod := range g.pods {
		eventually(t, pod+" is in plaintext", func(ctx context.Context) error {
			err := g.is(ctx, pod, plaintext)
			if err != nil { // created before the webhook saw the annotation
				_ = testCluster.Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: g.namespace, Name: pod}})
			}
			return err
		})
	}
	g.ready(t)
	return g
}

// move restarts each node in the next phase and checks the cluster after each.
func (g *securedCluster) move(t *testing.T, next phase, look func(pod string)) {
	t.Helper()
	enterPhase(t, g.namespace, next)
	g.willBe(t, next)
	for _, pod := range g.pods {
		g.replace(t, pod, 30)
		if err := g.is(t.Context(), pod, next); err != nil {
			t.Fatal(err)
		}
		look(pod)
	}
}

// willBe waits until new pods get the given phase.
func (g *securedCluster) willBe(t *testing.T, next phase) {
	t.Helper()
	eventually(t, "new pods are "+next.name, func(ctx context.Context) error {
		pod, err := g.nextPod(ctx)
		if err != nil {
			return err
		}
		if err := testCluster.Create(ctx, pod, client.DryRunAll); err != nil {
			return err
		}
		return next.fits(pod)
	})
}

// nextPod returns a pod as the StatefulSet controller would submit it, for a dry run.
func (g *securedCluster) nextPod(ctx context.Context) (*corev1.Pod, error) {
	var set appsv1.StatefulSet
	if err := testCluster.Get(ctx, client.ObjectKey{Namespace: g.namespace, Name: "kafka"}, &set); err != nil {
		return nil, err
	}
	pod := &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
	pod.Namespace, pod.GenerateName = g.namespace, "kafka-"
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(&set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))}
	for _, claim := range set.Spec.VolumeClaimTemplates {
		source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name}}
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: claim.Name, VolumeSource: source})
	}
	return pod, nil
}

func (g *securedCluster) is(ctx context.Context, name string, now phase) error {
	pod, err := getPod(ctx, g.namespace, name)
	if err != nil {
		return err
	}
	return now.fits(pod)
}

// fits returns an error if a pod does not match the phase.
func (p phase) fits(pod *corev1.Pod) error {
	anonymous := false
	for i := range pod.Spec.Containers {
		for _, variable := range pod.Spec.Containers[i].Env {
			anonymous = anonymous || variable.Name == "KAFKA_SUPER_USERS" && strings.Contains(variable.Value, "User:ANONYMOUS")
		}
	}
	if _, proven := pod.Labels[identity.Label(filtered)]; proven != p.proven || anonymous != p.anonymous {
		return fmt.Errorf("%s uses mesh identity: %t, and ANONYMOUS is a super user: %t, which is not %s", pod.Name, proven, anonymous, p.name)
	}
	return nil
}

// A group continuously consumes a worker's records.
type group struct {
	// latest is the sequence number of the last record consumed.
	latest atomic.Int64
	// complaint is the client's last error.
	complaint atomic.Value
}

func (g *securedCluster) consumes(t *testing.T) *group {
	t.Helper()
	reading := &group{}
	c := g.client(t, alice, kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("alice"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	go func() {
		for {
			fetches := c.PollFetches(t.Context())
			if fetches.IsClientClosed() || t.Context().Err() != nil {
				return
			}
			// The client retries, so only its progress is checked.
			if err := fetches.Err(); err != nil {
				reading.complaint.Store(err.Error())
			}
			fetches.EachRecord(func(r *kgo.Record) {
				if number, err := strconv.ParseInt(string(r.Value), 10, 64); err == nil && string(r.Key) == workKey {
					reading.latest.Store(max(number, reading.latest.Load()))
				}
			})
		}
	}()
	return reading
}

// waitForProgress waits until the group has consumed a record produced after this call.
func (r *group) waitForProgress(t *testing.T, work *worker, when string) {
	t.Helper()
	written := work.acked.Load()
	eventually(t, "records are written and read once "+when, func(context.Context) error {
		if latest := r.latest.Load(); latest <= written {
			return fmt.Errorf("%d were written before, %d by now, and record %d is the latest that was read; the last complaint is %v",
				written, work.acked.Load(), latest, r.complaint.Load())
		}
		return nil
	})
}
