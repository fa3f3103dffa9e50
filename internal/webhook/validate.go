package webhook

import (
	"context"
	"log/slog"

	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mutators"
)

// validate checks pods after all mutating webhooks have run, templates as their pods will look
// after mutation, and Roles. It denies a Kafka node that would lose mesh identity. Other objects are denied
// only if the settings require it and no controller created them.
func (a *Admission) validate(ctx context.Context, r *review) (Response, error) {
	pod := r.isPod()
	template, ok := r.template()
	if response, ok := a.outOfScope(r, pod || ok || r.isRole()); ok {
		return response, nil
	}
	object, err := r.objectOf()
	if err != nil {
		return Response{}, err
	}
	// Skip updates such as scaling, where repeated warnings would only be noise.
	if ok && r.unchanged(template) {
		return Allowed(Unchanged, "not reviewed: the pod template is unchanged"), nil
	}
	result, err := a.reviewer.Review(ctx, pipeline.Request{Root: object, Namespace: r.namespace, SkipMutators: pod, Creating: r.operation == create})
	if err != nil && !result.Recognised {
		return Response{}, err
	}
	if err != nil {
		a.log.LogAttrs(ctx, slog.LevelError, "some rules failed to evaluate", slog.String("uid", r.uid),
			slog.String("request", r.describe()), slog.String("namespace", r.namespace), slog.Any("error", err))
	}
	if !result.Recognised {
		return Allowed(Unrecognised, "not a Kafka or ZooKeeper workload"), nil
	}
	if !r.dryRun {
		a.metrics.found(&result.Verdict)
		a.events.found(r, &result.Verdict)
	}
	var reported warnings
	reported.addFindings(result.Verdict.Findings)
	if !result.Controlled {
		reported.addFailures(result.Verdict.Skips)
		reported.addUnmetRequests(result.Verdict.Skips)
	}
	list, response := reported.all(), Allowed(Unchanged, "no warnings")
	if result.DeniedForIdentity {
		response = Denied(identityDenial(&result)).WithWarnings(list)
	} else if why := denialMessage(result.Object, result.Verdict.Findings); why != "" {
		response = Denied(why).WithWarnings(list)
	} else if len(list) > 0 {
		response = Allowed(Warned, "admitted with warnings").WithWarnings(list)
	}
	return response.WithAnnotations(&result.Verdict), nil
}

// maxIdentityLoss leaves room for the advice in a FailedCreate Event, which holds 1 KiB.
const maxIdentityLoss = 560

func identityDenial(result *pipeline.Result) string {
	return pipeline.IdentityLossRule + ": " + strs.Truncate(stripControl(result.IdentityLoss), maxIdentityLoss) +
		". Fix the cause, or override with the annotation " + mutators.AllowIdentityLossAnnotation + `: "true" on the pod template or its namespace. ` +
		"See https://github.com/sluice-dev/sluice/blob/main/docs/operations.md#protection-against-losing-identity"
}
