package webhook

import (
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/ops/install"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// DefaultPrincipalBuilder is the placeholder in an IdentityGuard for the mutator's configured mode.
// The Helm chart substitutes it.
const DefaultPrincipalBuilder = "@principal-builder@"

// IdentityGuardName is the name of the IdentityGuard policy and its binding.
const IdentityGuardName = install.IdentityRequiredPolicy

// IdentityGuard is the part of a ValidatingAdmissionPolicy spec that checks that a broker or
// controller that requests mesh identity either has it or was skipped for a recorded reason. It
// runs in the API server. An unpatched node would become Ready in plaintext and cut off its
// cluster.
type IdentityGuard struct {
	MatchConditions []admissionregistrationv1.MatchCondition `json:"matchConditions"`
	Variables       []admissionregistrationv1.Variable       `json:"variables"`
	Validations     []admissionregistrationv1.Validation     `json:"validations"`
}

// NewIdentityGuard returns the policy's conditions, variables and validations. Container commands
// are inspected last, and only for pods that request mesh identity and have no recorded outcome, so
// no other pod depends on that check.
func NewIdentityGuard() IdentityGuard {
	annotated := func(key, otherwise string) string {
		return "variables.pod[?'" + key + "'].or(variables.around[?'" + key + "']).orValue('" + otherwise + "')"
	}
	return IdentityGuard{
		MatchConditions: []admissionregistrationv1.MatchCondition{notMirrored()},
		Variables: []admissionregistrationv1.Variable{
			{Name: "pod", Expression: "object.metadata.?annotations.orValue({})"},
			{Name: "around", Expression: "namespaceObject.metadata.?annotations.orValue({})"},
			{Name: "asks", Expression: annotated(mutators.PrincipalBuilderAnnotation, DefaultPrincipalBuilder) + " == 'enforce' && " +
				annotated(mutators.PhaseAnnotation, "") + " != 'plaintext'"},
			{Name: "takes", Expression: "object.metadata.?labels.orValue({}).exists(name, name.startsWith('" + identity.LabelPrefix + "'))"},
			{Name: "outcome", Expression: "variables.pod[?'" + mutators.IdentityAnnotation + "'].orValue('')"},
			// Istio injected the sidecar, but Sluice's webhook was not reinvoked afterward.
			{Name: "waits", Expression: "variables.outcome.contains('" + string(verdict.PrincipalNoProxy) + "') && " +
				"(object.spec.containers + object.spec.?initContainers.orValue([])).exists(container, container.name == 'istio-proxy' && container.?image.orValue('') != 'auto')"},
			{Name: "starts", Expression: workload.StartExpression(mutators.IdentityDistributions()...)},
			// A Strimzi broker cannot start without the plugin if its resource references it.
			// Merely requesting mesh identity does not have that effect.
			{Name: "described", Expression: "variables.pod[?'" + mutators.PlugInNeededAnnotation + "'].orValue('') == 'true' && " +
				"object.metadata.?labels.orValue({})[?'strimzi.io/broker-role'].orValue('') == 'true'"},
		},
		Validations: []admissionregistrationv1.Validation{{
			Expression: "!variables.asks || variables.takes || variables.outcome != '' && !variables.waits || !variables.starts && !variables.described",
			MessageExpression: "(has(object.metadata.name) ? object.metadata.name : object.metadata.generateName) + " +
				"' requests mesh identity, but the Sluice webhook did not respond. Unpatched, the broker would cut off its cluster or fail to start. " +
				"Restore the webhook. Pod creation is retried automatically, which may take minutes. " +
				"To run without the webhook, see https://github.com/sluice-dev/sluice/blob/main/docs/operations.md#webhook-outages'",
		}},
	}
}
