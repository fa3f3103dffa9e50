package webhook

import (
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/workload"
)

// MutatingPolicy is the part of a MutatingAdmissionPolicy spec that makes the simple changes in the
// API server, in cases where CEL can determine that the webhook would make them too. It uses the
// same matchConstraints as the mutating configuration.
type MutatingPolicy struct {
	MatchConditions []admissionregistrationv1.MatchCondition `json:"matchConditions"`
	Variables       []admissionregistrationv1.Variable       `json:"variables"`
	Mutations       []admissionregistrationv1.Mutation       `json:"mutations"`
}

// NewMutatingPolicy returns the policy's conditions, variables and mutations. Policies run before
// webhooks and again after them, so it skips pods that the webhook has already reviewed.
func NewMutatingPolicy() MutatingPolicy {
	policy := MutatingPolicy{
		MatchConditions: []admissionregistrationv1.MatchCondition{
			notMirrored(),
			{Name: "may-run-kafka-or-zookeeper", Expression: workload.CandidateExpression()},
			{Name: "of-a-size-to-look-at", Expression: workload.SizedExpression()},
			{Name: "not-seen-by-a-server", Expression: "!has(object.metadata.annotations) || !('" + mutators.SummaryAnnotation + "' in object.metadata.annotations)"},
		},
		Mutations: []admissionregistrationv1.Mutation{{
			PatchType: admissionregistrationv1.PatchTypeJSONPatch,
			JSONPatch: &admissionregistrationv1.JSONPatch{Expression: mutators.PolicyPatch()},
		}},
	}
	for _, variable := range mutators.PolicyVariables() {
		policy.Variables = append(policy.Variables, admissionregistrationv1.Variable{Name: variable.Name, Expression: variable.Expression})
	}
	return policy
}
