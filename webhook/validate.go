package webhook

import (
	"context"
	"log/slog"

	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/pipeline"
)

// validate judges pods as they will run, after all mutating webhooks, and templates
// as their pods will be once mutate has had them. It denies a Kafka node that would lose
// mesh identity, and otherwise only what the settings ask for and no controller made.
func (a *Admission) validate(ctx context.Context, r *review) (Response, error) {
	pod := r.isPod()
	template, ok := r.template()
	if response, ok := a.outside(r, pod || ok); ok {
		return response, nil
	}
	object, err := r.objectOf()
	if err != nil {
		return Response{}, err
	}
	// Scaling is no news, and who warns of everything is not heard.
	if !pod && r.unchanged(template) {
		return Allowed(Unchanged, "not reviewed: the pod template stays as it was"), nil
	}
	result, err := a.reviewer.Review(ctx, pipeline.Request{Root: object, Namespace: r.namespace, SkipMutators: pod, Creating: r.operation == create})
	if err != nil && !result.Recognised {
		return Response{}, err
	}
	if err != nil {
		a.log.LogAttrs(ctx, slog.LevelError, "not all rules were applied", slog.String("uid", r.uid),
			slog.String("request", r.what()), slog.String("namespace", r.namespace), slog.Any("error", err))
	}
	if !result.Recognised {
		return Allowed(Unrecognised, "neither Kafka nor ZooKeeper"), nil
	}
	if !r.dryRun {
		a.metrics.found(&result.Verdict)
		a.events.found(r, &result.Verdict)
	}
	var told warnings
	told.addFindings(result.Verdict.Findings)
	if !result.Controlled {
		told.addFailures(result.Verdict.Skips)
		told.addDisagreements(result.Verdict.Skips)
	}
	list, response := told.all(), Allowed(Unchanged, "nothing to warn of")
	if result.DeniedForIdentity {
		response = Denied(identityDenial(&result)).WithWarnings(list)
	} else if why := refusal(result.Object, result.Verdict.Findings); why != "" {
		response = Denied(why).WithWarnings(list)
	} else if len(list) > 0 {
		response = Allowed(Warned, "judged").WithWarnings(list)
	}
	return response.WithAnnotations(&result.Verdict), nil
}

// maxIdentityLoss leaves room for the advice in a FailedCreate Event, which holds 1 KiB.
const maxIdentityLoss = 560

func identityDenial(result *pipeline.Result) string {
	return pipeline.IdentityLossRule + ": " + cut(clean(result.IdentityLoss), maxIdentityLoss) +
		". Fix the cause, or override with the annotation " + mutators.AllowIdentityLossAnnotation + `: "true" on the pod template or its namespace. ` +
		"See https://github.com/sluice-dev/sluice/blob/main/docs/identity.md#protection-against-losing-identity"
}
