package mutators

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// PolicyAnnotation lists the reason codes of the changes that the MutatingAdmissionPolicy made to a
// pod, in the format of SummaryAnnotation. The policy works without the webhook. If the webhook
// does see the pod, it first reverts those changes (see TakeBack), so that it alone determines the
// result.
const PolicyAnnotation = annotationPrefix + "changed-by-policy"

// SettingsAnnotation is set on the admission policy and names the settings ConfigMap that the
// policy reflects, such as sluice-system/sluice. The policy's modes are recorded in annotations
// too.
const SettingsAnnotation = annotationPrefix + "settings"

// InPolicy returns the mutators that the admission policy partially implements.
func InPolicy() []string {
	return []string{HoldApplication{}.Name(), QuorumListen{}.Name(), ServiceLinks{}.Name()}
}

// DefaultMode returns the placeholder for a mutator's configured mode in a PolicyVariable. The Helm
// chart substitutes it.
func DefaultMode(mutator string) string { return "@" + mutator + "@" }

// PolicyVariable is a named CEL expression of the admission policy. It may refer to earlier
// variables.
type PolicyVariable struct{ Name, Expression string }

// PolicyVariables returns the CEL variables that implement HoldApplication, QuorumListen and
// ServiceLinks. The policy makes the same change as the mutator if the pod and its namespace are
// enough to decide, and no change otherwise.
func PolicyVariables() []PolicyVariable {
	return []PolicyVariable{
		{"pod", "object.metadata.?annotations.orValue({})"},
		{"labels", "object.metadata.?labels.orValue({})"},
		{"around", "namespaceObject.metadata.?annotations.orValue({})"},
		{"injected", workload.InjectedExpression("variables.pod", "variables.labels", "namespaceObject.metadata.?labels.orValue({})")},
		{"proxied", workload.ProxiedExpression()},
		// The catalogue entry of each container. Images that match a user-defined entry are left to
		// the webhook.
		{"images", "object.spec.containers.map(container, has(container.image) && (false" + workload.MoreImages + ") ? '' : " + catalogue.RowExpression() + ")"},
		{"programs", "object.spec.containers.map(container, " + catalogue.StartedExpression() + ")"},
		{"declared", workload.DeclaredExpression("variables.pod")},

		{"config", "variables.pod[?'" + mesh.ProxyConfigAnnotation + "'].orValue('')"},
		{"held", heldConfig()},
		{"holds", enforcedExpression(HoldApplication{}) + " && variables.injected && !variables.proxied && variables.held != '' && " +
			"(variables.images + variables.programs + [variables.declared]).exists(runs, runs != '')"},

		{"quorum", "variables.images.transformList(at, row, row in " + catalogue.RunningExpression(catalogue.ZooKeeperProduct) + ", at)"},
		{"listens", enforcedExpression(QuorumListen{}) + " && (variables.injected || variables.proxied) && variables.quorum.size() == 1 ? " +
			"variables.quorum.map(at, [object.spec.containers[at]].map(container, " + listenExpression() + ")[0])[0] : []"},

		{"unlinks", enforcedExpression(ServiceLinks{}) + " && object.spec.?enableServiceLinks.orValue(true) && " +
			"((variables.images + variables.programs + [variables.declared]).exists(runs, runs in " + catalogue.RunningExpression(catalogue.KafkaProduct, catalogue.ZooKeeperProduct) + ") || " +
			workload.HarmedExpression("variables.images") + ") && " +
			"!(" + workload.PresumedExpression("variables.images", "variables.programs") + ") && !(" + workload.LinksExpression() + ")"},

		{"changes", fmt.Sprintf("(variables.holds ? [variables.config == '' ? '%s' : '%s'] : []) + (variables.listens == [] ? [] : ['%s/' + variables.listens[1]]) + (variables.unlinks ? ['%s'] : [])",
			verdict.HoldSet, verdict.HoldMerged, QuorumListen{}.Name(), verdict.LinksDisabled)},
	}
}

// PolicyPatch returns the CEL expression that builds the JSON patch from the object and
// PolicyVariables.
func PolicyPatch() string {
	annotation := func(name, value string) string {
		return "JSONPatch{op: 'add', path: '/metadata/annotations/" + strings.ReplaceAll(name, "/", "~1") + "', value: " + value + "}"
	}
	return "variables.changes == [] ? [] : " +
		"(has(object.metadata.annotations) ? [] : [JSONPatch{op: 'add', path: '/metadata/annotations', value: {}}]) + " +
		"[" + annotation(PolicyAnnotation, "variables.changes.join(',')") + "] + " +
		"(variables.holds ? [" + annotation(mesh.ProxyConfigAnnotation, "variables.held") + "] : []) + " +
		"(variables.unlinks ? [JSONPatch{op: 'add', path: '/spec/enableServiceLinks', value: false}] : []) + " +
		"(variables.listens == [] ? [] : variables.quorum.map(at, '/spec/containers/' + string(at) + '/env').map(env, " +
		"variables.listens[1] != 'set' ? JSONPatch{op: 'add', path: env + '/' + object.spec.containers[variables.quorum[0]].env.transformList(at, variable, variable.name == variables.listens[0], string(at))[0] + '/value', value: variables.listens[2]} : " +
		"has(object.spec.containers[variables.quorum[0]].env) ? JSONPatch{op: 'add', path: env + '/-', value: {'name': variables.listens[0], 'value': variables.listens[2]}} : " +
		"JSONPatch{op: 'add', path: env, value: [{'name': variables.listens[0], 'value': variables.listens[2]}]}))"
}

// enforcedExpression returns a CEL expression that resolves a mutator's mode as WithMode does and
// compares it with enforce.
func enforcedExpression(mutator Mutator) string {
	return fmt.Sprintf("variables.pod[?'%[1]s'].or(variables.pod[?'%[2]s']).or(variables.around[?'%[1]s']).or(variables.around[?'%[2]s']).orValue('%[3]s') == 'enforce'",
		Annotation(mutator.Name()), ModeAnnotation, DefaultMode(mutator.Name()))
}

// listenExpression returns a CEL expression that yields, for a ZooKeeper container, the variable to
// change, the kind of change and the new value.
func listenExpression() string {
	var asked strings.Builder
	for _, lever := range workload.Levers(catalogue.ZooKeeperProduct, quorumListenOnAllIPs) {
		fmt.Fprintf(&asked, "variables.images[at] == '%s' ? [%s].map(to, to == [] ? [] : ['%s'] + to)[0] : ", lever.Row, lever.Expression(), lever.Variable)
	}
	return asked.String() + "[]"
}

// Patterns for the proxy configs that are simple enough to validate without a parser: single-line
// JSON, with or without a space after each colon and comma, and YAML with two levels.
const (
	jsonConfig = `^\\{"[^"\\\\\\n]+":_("[^"\\\\\\n]*"|[0-9]+|true|false|\\{"[^"\\\\\\n]+":_"[^"\\\\\\n]*"(,_"[^"\\\\\\n]+":_"[^"\\\\\\n]*")*\\})(,_"[^"\\\\\\n]+":_("[^"\\\\\\n]*"|[0-9]+|true|false|\\{"[^"\\\\\\n]+":_"[^"\\\\\\n]*"(,_"[^"\\\\\\n]+":_"[^"\\\\\\n]*")*\\}))*\\}$`
	yamlConfig = `^(#[^\\n]*\\n)*([A-Za-z]+: ([0-9A-Za-z][0-9A-Za-z._/-]*|"[^"\\\\\\n]*")\\n|[A-Za-z]+:\\n(( {2}[0-9A-Za-z_.-]+: "[^"\\\\\\n]*"\\n)+|( {4}[0-9A-Za-z_.-]+: "[^"\\\\\\n]*"\\n)+))+$`
)

// heldConfig returns a CEL expression for the proxy config as HoldApplication would write it. The
// expression is empty if the edit needs a parser, or if the user or an operator controls the
// setting.
func heldConfig() string {
	var asked strings.Builder
	fmt.Fprintf(&asked, "variables.config == '' ? '{\"%s\":true}' : ", mesh.HoldField)
	fmt.Fprintf(&asked, "variables.config.contains('hold') || %s ? '' : ",
		workload.ComparedExpression("variables.labels", "metadata", "annotations", mesh.ProxyConfigAnnotation))
	for _, space := range []string{"", " "} {
		fmt.Fprintf(&asked, "variables.config.matches('%s') ? variables.config.substring(0, variables.config.size() - 1) + ',%[2]s\"%[3]s\":%[2]strue}' : ",
			strings.ReplaceAll(jsonConfig, "_", space), space, mesh.HoldField)
	}
	fmt.Fprintf(&asked, "variables.config.matches('%s') ? variables.config + '%s: true\\n' : ''", yamlConfig, mesh.HoldField)
	return asked.String()
}
