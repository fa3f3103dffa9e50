package webhook

import (
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/sluice-dev/sluice/internal/ops/install"
	"github.com/sluice-dev/sluice/mutators"
)

// Guard is the part of a ValidatingAdmissionPolicy spec that checks whether the webhook has
// reviewed a pod. It runs in the API server, and uses the same matchConstraints as the mutating
// configuration.
type Guard struct {
	MatchConditions []admissionregistrationv1.MatchCondition `json:"matchConditions"`
	Validations     []admissionregistrationv1.Validation     `json:"validations"`
}

// NewGuard returns the policy's conditions and validations. expression has the same meaning as
// Endpoint.Expression.
func NewGuard(expression string) Guard {
	declines := func(object string) string {
		annotations := object + ".metadata.annotations"
		return "has(" + annotations + ") && '" + mutators.ModeAnnotation + "' in " + annotations +
			" && " + annotations + "['" + mutators.ModeAnnotation + "'] != 'enforce'"
	}
	return Guard{
		MatchConditions: podConditions(expression),
		Validations: []admissionregistrationv1.Validation{{
			Expression: strings.Join([]string{
				"has(object.metadata.annotations) && '" + mutators.SummaryAnnotation + "' in object.metadata.annotations",
				// The webhook does not annotate pods that it may not change.
				declines("object"),
				"namespaceObject != null && " + declines("namespaceObject"),
			}, " || "),
			MessageExpression: "'" + install.NotReviewedPrefix + " ' + (has(object.metadata.name) ? object.metadata.name : object.metadata.generateName) + " +
				"' because the webhook was unavailable, so the pod may not work in the mesh. Recreate it once the webhook is ready.'",
		}},
	}
}
