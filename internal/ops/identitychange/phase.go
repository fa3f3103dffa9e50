package identitychange

import (
	"context"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// phase is a value of the phase annotation, or off.
type phase string

// Nodes in adjacent phases work together.
const (
	off       phase = "off"
	plaintext phase = "plaintext"
	moving    phase = "moving"
	moved     phase = "moved"
)

// annotate returns annotations that request the phase.
func (p phase) annotate(annotations map[string]string) map[string]string {
	changed := map[string]string{}
	maps.Copy(changed, annotations)
	if p == off {
		// Without the annotation, the namespace or the settings could still enforce the mutator.
		changed[mutators.PrincipalBuilderAnnotation] = string(settings.Off)
		delete(changed, mutators.PhaseAnnotation)
	} else {
		changed[mutators.PrincipalBuilderAnnotation], changed[mutators.PhaseAnnotation] = string(settings.Enforce), string(p)
	}
	return changed
}

// requested returns the phase in which a pool's next pod starts.
func (c *cluster) requested(p *pool) phase {
	namespace := surroundings.Namespace{Annotations: c.namespace.Annotations}
	request := broker.ReadIdentityRequest(p.written.Pod.At("metadata", "annotations"), namespace, string(c.Settings.Mutators[mutators.PrincipalBuilder{}.Name()]))
	switch written := phase(request.Phase); {
	case !request.Enforced():
		return off
	case written == plaintext || written == moving || written == moved:
		return written
	case nodeidentity.AnonymousIsSuperUser(p.written):
		return moving
	default:
		return moved
	}
}

// requests reports whether any pool requests one of the phases.
func (c *cluster) requests(phases ...phase) bool {
	return slices.ContainsFunc(c.pools, func(p *pool) bool { return slices.Contains(phases, c.requested(p)) })
}

// shape is what a phase determines in a pod.
type shape struct {
	ports     []int
	anonymous bool
}

func shapeOf(w *workload.Workload) shape {
	return shape{nodeidentity.Ports(w.Pod), nodeidentity.AnonymousIsSuperUser(w)}
}

func (s shape) equal(other shape) bool {
	return s.anonymous == other.anonymous && slices.Equal(s.ports, other.ports)
}

func (s shape) String() string {
	text := "no mesh identity"
	if len(s.ports) > 0 {
		text = "mesh identity on ports " + joinPorts(s.ports)
	}
	if s.anonymous {
		text += " (User:ANONYMOUS is a super user)"
	}
	return text
}

func hasIdentity(_ *pool, n node) bool { return len(nodeidentity.Ports(n.Pod)) > 0 }

// prediction holds the next pod of each pool, by the name of its StatefulSet.
type prediction map[string]*workload.Workload

func (next prediction) differs(p *pool, n node) bool {
	// A StatefulSet that was added in the meantime has no prediction.
	return next[p.set.Name] == nil || !shapeOf(n.Workload).equal(shapeOf(next[p.set.Name]))
}

// predict returns the pods that the pools would get in a phase.
func (c *cluster) predict(ctx context.Context, in phase) (prediction, error) {
	next := prediction{}
	for _, p := range c.pools {
		if next[p.set.Name] = p.written; in == off {
			continue // the webhook denies this pod while its siblings have mesh identity
		}
		w, err := c.nextPod(ctx, p, in.annotate(p.set.Spec.Template.Annotations))
		if err != nil {
			return nil, fmt.Errorf("phase %s: %w", in, err)
		}
		if !reviewed(w) {
			return nil, notReviewed(p)
		}
		next[p.set.Name] = w
	}
	return next, nil
}

// reviewed reports whether the webhook ran principal-builder on a pod.
func reviewed(w *workload.Workload) bool {
	return w.Pod.At("metadata", "annotations", mutators.IdentityAnnotation) != nil
}

func notReviewed(p *pool) error {
	return fmt.Errorf("the webhook did not handle a dry run of the next pod of %s; "+
		"check with sluice verify that it is available, and with sluice audit that it receives namespace %s", p, p.set.Namespace)
}

// nextPod sends a pod through admission as the StatefulSet controller would, as a dry run.
func (c *cluster) nextPod(ctx context.Context, p *pool, annotations map[string]string) (*workload.Workload, error) {
	template := p.set.Spec.Template.DeepCopy()
	pod := &corev1.Pod{Spec: template.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: c.Namespace, GenerateName: p.set.Name + "-", Annotations: maps.Clone(annotations),
		Labels:          map[string]string{appsv1.StatefulSetPodNameLabel: p.set.Name + "-0", appsv1.PodIndexLabel: "0"},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: p.set.Name, UID: p.set.UID, Controller: new(true)}},
	}}
	maps.Copy(pod.Labels, template.Labels)
	pod.Spec.Hostname, pod.Spec.Subdomain = p.set.Name+"-0", p.set.Spec.ServiceName
	for i := range p.set.Spec.VolumeClaimTemplates {
		name := p.set.Spec.VolumeClaimTemplates[i].Name
		claim := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name + "-" + pod.Spec.Hostname}
		pod.Spec.Volumes = append(slices.DeleteFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool { return volume.Name == name }),
			corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: claim}})
	}
	if err := c.Client.Create(ctx, pod, client.DryRunAll); err != nil {
		return nil, fmt.Errorf("a dry run of the next pod of %s failed: %w", p, err)
	}
	w, err := c.recognize(ctx, pod)
	if w == nil && err == nil {
		err = fmt.Errorf("the next pod of %s is not recognized as Kafka after admission; follow %s", p, manualSteps)
	}
	return w, err
}
