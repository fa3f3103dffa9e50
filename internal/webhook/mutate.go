package webhook

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mutators"
)

// mutate patches only pods, because the owner of a StatefulSet would keep reverting changes to it.
// Rules run later, in validate, because subsequent webhooks may still change the pod.
func (a *Admission) mutate(ctx context.Context, r *review) (Response, error) {
	if response, ok := a.outOfScope(r, r.isPod()); ok {
		return response, nil
	}
	object, err := r.objectOf()
	if err != nil {
		return Response{}, err
	}
	taken := mutators.TakeBack(object)
	result, err := a.reviewer.Review(ctx, pipeline.Request{Root: object, Namespace: r.namespace, SkipRules: true, Summarise: true})
	if err != nil {
		return Response{}, err
	}
	patch := slices.Concat(taken, result.Operations)
	if !result.Recognised {
		response := Patched(patch)
		response.Outcome, response.Message = Unrecognised, "not a Kafka or ZooKeeper workload"
		return response, nil
	}
	if !r.dryRun {
		a.metrics.changed(&result.Verdict)
		a.events.changed(r, &result.Verdict)
	}
	var reported warnings
	reported.addShadowed(result.Verdict.Changes)
	return Patched(patch).WithWarnings(reported.all()).WithAnnotations(&result.Verdict), nil
}
