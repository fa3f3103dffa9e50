package identitychange

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/ops/revision"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mutators"
)

// strategyAnnotation holds a StatefulSet's own update strategy while it is set to OnDelete. With
// RollingUpdate, a new template makes Kubernetes restart the pods without regard to the ISRs.
const strategyAnnotation = "sluice.dev/update-strategy"

const fieldManager = client.FieldOwner("sluice-identity-change")

// held reports whether the pool's update strategy has yet to be restored.
func (p *pool) held() bool { return p.set.Annotations[strategyAnnotation] != "" }

func (p *pool) rollsItself() bool { return !revision.OnDelete(p.set) }

// setsOnDelete reports whether requesting one of the phases replaces a pool's update strategy.
func (c *cluster) setsOnDelete(p *pool, phases ...phase) bool {
	annotations := p.set.Spec.Template.Annotations
	return c.onTemplates() && p.rollsItself() && slices.ContainsFunc(phases, func(next phase) bool { return !maps.Equal(next.annotate(annotations), annotations) })
}

// awaitsRestart reports whether restoring the update strategy would make Kubernetes restart the pod.
func awaitsRestart(p *pool, n node) bool {
	return p.held() && revision.Outdated(p.set, n.pod)
}

func (c *cluster) held() bool { return slices.ContainsFunc(c.pools, (*pool).held) }

// onTemplates reports whether the annotations belong on the pod templates. Those take precedence over
// the namespace's, and do not reach other clusters.
func (c *cluster) onTemplates() bool {
	return c.shared || slices.ContainsFunc(c.pools, func(p *pool) bool {
		annotations := p.set.Spec.Template.Annotations
		return annotations[mutators.PrincipalBuilderAnnotation] != "" || annotations[mutators.PhaseAnnotation] != ""
	})
}

// place names where the annotations go.
func (c *cluster) place() string {
	if !c.onTemplates() {
		return "namespace " + c.Namespace
	}
	return "the pod template of StatefulSet " + strs.Join(c.pools, " and ", func(p *pool) string { return p.set.Name })
}

// request writes the annotations of a phase. It restarts no pod.
func (c *cluster) request(ctx context.Context, next phase, options ...client.PatchOption) error {
	patch := func(before, after client.Object) error {
		if equality.Semantic.DeepEqual(before, after) {
			return nil
		}
		if err := c.Client.Patch(ctx, after, client.MergeFrom(before), append(options, fieldManager)...); err != nil {
			return fmt.Errorf("annotating %s: %w", c.place(), err)
		}
		return nil
	}
	if !c.onTemplates() {
		namespace := c.namespace.DeepCopy()
		namespace.Annotations = next.annotate(namespace.Annotations)
		return patch(c.namespace, namespace)
	}
	for _, p := range c.pools {
		set := p.set.DeepCopy()
		set.Spec.Template.Annotations = next.annotate(set.Spec.Template.Annotations)
		if c.setsOnDelete(p, next) {
			strategy, err := json.Marshal(set.Spec.UpdateStrategy)
			if err != nil {
				return err
			}
			metav1.SetMetaDataAnnotation(&set.ObjectMeta, strategyAnnotation, string(strategy))
			set = revision.WithOnDelete(set)
		}
		if err := patch(p.set, set); err != nil {
			return err
		}
	}
	return nil
}

// inEffect returns nil once the StatefulSet controller and the webhook, which both work from caches,
// give new pods the phase.
func (c *cluster) inEffect(ctx context.Context, next phase, predicted prediction) error {
	for _, p := range c.pools {
		if predicted[p.set.Name] == nil {
			return fmt.Errorf("%s is new", p)
		}
		if !revision.Observed(p.set) {
			return fmt.Errorf("the controller has not seen the change of %s", p)
		}
		if requested := c.requested(p); requested != next {
			return fmt.Errorf("%s requests phase %s again; pause the tool that reverts its annotations", p, requested)
		}
		w, err := c.nextPod(ctx, p, p.set.Spec.Template.Annotations)
		if err != nil {
			return err
		}
		if got := shapeOf(w); !got.equal(shapeOf(predicted[p.set.Name])) || reviewed(w) == (next == off) {
			return fmt.Errorf("the next pod of %s is not in that phase: it has %s", p, got)
		}
	}
	return nil
}

// restoreStrategies undoes OnDelete. All pods must have their current template.
func (c *cluster) restoreStrategies(ctx context.Context) error {
	if outdated := c.pods(awaitsRestart); len(outdated) > 0 {
		return errors.New("the template of " + podNames(outdated) + " changed again, so Kubernetes would restart them")
	}
	for _, p := range c.pools {
		if !p.held() {
			continue
		}
		set := p.set.DeepCopy()
		set.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{}
		if err := json.Unmarshal([]byte(set.Annotations[strategyAnnotation]), &set.Spec.UpdateStrategy); err != nil {
			return fmt.Errorf("the annotation %s of %s is invalid; set the update strategy yourself and remove it: %w", strategyAnnotation, p, err)
		}
		delete(set.Annotations, strategyAnnotation)
		if err := c.Client.Patch(ctx, set, client.MergeFrom(p.set), fieldManager); err != nil {
			return fmt.Errorf("restoring the update strategy of %s: %w", p, err)
		}
	}
	return nil
}
