package webhook

import (
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/guardpolicy"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// DefaultPrincipalBuilder stands in an IdentityGuard for the mode that the settings give the
// mutator. The chart puts it in.
const DefaultPrincipalBuilder = "@principal-builder@"

// IdentityGuardName is the name of the policy with an IdentityGuard, and of its binding.
const IdentityGuardName = guardpolicy.IdentityRequired

// IdentityGuard is what a ValidatingAdmissionPolicy asks of a pod, without a server: whether a
// broker or controller that is to take the mesh's identity got it, or was left without it for
// a reason. In plaintext such a node would be Ready, and cut its cluster off.
type IdentityGuard struct {
	MatchConditions []admissionregistrationv1.MatchCondition `json:"matchConditions"`
	Variables       []admissionregistrationv1.Variable       `json:"variables"`
	Validations     []admissionregistrationv1.Validation     `json:"validations"`
}

// NewIdentityGuard returns the questions. What starts in a pod is looked at last, and only
// where the identity is asked for and Sluice has left no word: no other pod depends on it.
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
			// Istio's webhook came, and the call of ours that follows it did not.
			{Name: "waits", Expression: "variables.outcome.contains('" + string(verdict.PrincipalNoProxy) + "') && " +
				"(object.spec.containers + object.spec.?initContainers.orValue([])).exists(container, container.name == 'istio-proxy' && container.?image.orValue('') != 'auto')"},
			{Name: "starts", Expression: workload.StartExpression(mutators.IdentityDistributions()...)},
			// A broker of Strimzi's does not start without the plug-in where its resource names it, and does where
			// somebody has only asked for the identity.
			{Name: "described", Expression: "variables.pod[?'" + mutators.PlugInNeededAnnotation + "'].orValue('') == 'true' && " +
				"object.metadata.?labels.orValue({})[?'strimzi.io/broker-role'].orValue('') == 'true'"},
		},
		Validations: []admissionregistrationv1.Validation{{
			Expression: "!variables.asks || variables.takes || variables.outcome != '' && !variables.waits || !variables.starts && !variables.described",
			MessageExpression: "(has(object.metadata.name) ? object.metadata.name : object.metadata.generateName) + " +
				"' is to take the identity of the mesh, and Sluice, which gives it, did not answer: without it the broker would cut its cluster off, or not start. " +
				"Bring Sluice back. The next try follows by itself, which may take minutes. " +
				"To do without Sluice: https://github.com/sluice-dev/sluice/blob/main/docs/identity.md#when-sluice-is-away'",
		}},
	}
}
