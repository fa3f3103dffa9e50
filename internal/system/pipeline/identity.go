package pipeline

import (
	"context"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// IdentityLossRule reports a Kafka node that admission denies for losing mesh identity.
const IdentityLossRule = "identity/would-be-lost"

func (p *Pipeline) identityChecker(request *Request, state surroundings.Surroundings) *nodeidentity.Checker {
	return &nodeidentity.Checker{Settings: &p.settings, Around: state, Recogniser: p.catalogue, Complete: request.Complete != nil, Istio: request.Istio}
}

// checkIdentity checks the mesh identity of a pod or pod template.
func (p *Pipeline) checkIdentity(ctx context.Context, request *Request, w *workload.Workload, state surroundings.Surroundings) nodeidentity.Report {
	checker := p.identityChecker(request, state)
	// A pod in a file has been through admission only if it was exported from a cluster.
	if w.Pod == w.Root && request.SkipMutators && (request.Document == nil || w.Root.At("metadata", "uid") != nil) {
		return checker.Pod(ctx, w)
	}
	return checker.Template(ctx, w)
}

// widening reports phase changes that widen access. It must see a workload before the mutators do.
// Admission only validates a pod after mutation, so pods in files are skipped too:
// identity/anonymous-super-user reports them in both places.
func (p *Pipeline) widening(ctx context.Context, request *Request, w *workload.Workload, state surroundings.Surroundings) []facts.Instance {
	if request.SkipRules || w.Pod == w.Root {
		return nil
	}
	return p.identityChecker(request, state).Widening(ctx, w)
}

// resourceWidening is like widening, for an operator's resource.
func (p *Pipeline) resourceWidening(ctx context.Context, request *Request, namespace string) []facts.Instance {
	if request.SkipRules {
		return nil
	}
	return p.identityChecker(request, p.surroundings).ResourceWidening(ctx, request.Root, namespace)
}

// checkObjectIdentity checks an object in which no process is recognized.
func (p *Pipeline) checkObjectIdentity(ctx context.Context, request *Request, namespace string) nodeidentity.Report {
	if w := workload.Outline(request.Root, namespace); w != nil {
		w.Creating = request.Creating
		return p.checkIdentity(ctx, request, w, p.surroundings)
	}
	return p.identityChecker(request, p.surroundings).Resource(ctx, request.Root, namespace)
}

// recordIdentity adds the admission decision to a result whose findings are complete. The decision
// does not depend on them: neither an action nor a rule that times out may let such a node start.
func (r *Result) recordIdentity(report nodeidentity.Report) {
	r.IdentityLoss, r.DeniedForIdentity = report.Loss, report.Deny
	for i := range r.Verdict.Findings {
		if finding := &r.Verdict.Findings[i]; report.Deny && finding.Rule == IdentityLossRule {
			finding.Asked, finding.Action, finding.NotDenied = verdict.ActionDeny, verdict.ActionDeny, ""
		}
	}
}
