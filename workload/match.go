package workload

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
)

// Limits that keep the expression within the API server's CEL cost budget of one million. Pods that
// exceed them are rare, and match without being inspected. With these limits, a pod at etcd's
// maximum of 1.5 MiB stays within the budget unless nearly all of its arguments mention Kafka.
const (
	maxMatchedContainers = 32
	maxMatchedVariables  = 256
	maxMatchedWords      = 256
	maxMatchedWord       = 4096
)

// MoreImages and MoreWords are the placeholders in MatchTemplate for custom catalogue entries. They
// contain no character at which YAML would fold a line.
const (
	MoreImages = "@images@"
	MoreWords  = "@words@"
)

// MatchExpression returns a CEL expression over a pod named object that is true for every pod that
// Recognise accepts. It is used in a webhook's matchConditions, so that other pods do not depend on
// Sluice.
//
// It matches more pods than Recognise: any with a role or wait-for annotation, a known substring in
// an image name or argument, or a variable that only servers set. The cost of a substring search
// grows with both lengths, so arguments are prefiltered with short substrings.
func (c Recogniser) MatchExpression() string {
	var images, words strings.Builder
	for _, d := range c.Own() {
		for i := range d.Images {
			images.WriteString(d.Images[i].Question())
		}
		for i := range d.Starts {
			words.WriteString(d.Starts[i].Question())
		}
	}
	return strings.NewReplacer(MoreImages, images.String(), MoreWords, words.String()).Replace(MatchTemplate())
}

// MatchTemplate returns the MatchExpression of the built-in catalogue, with MoreImages in it once
// and MoreWords twice. The Helm chart knows custom entries only at render time, and substitutes the
// equivalent of their Question methods.
func MatchTemplate() string {
	c := catalogue.BuiltIn()
	word := fmt.Sprintf("(%s) && (word.size() > %d || %s%s)",
		catalogue.ContainsAny("word", catalogue.Glances()), maxMatchedWord, catalogue.ContainsAny("word", c.Words()), MoreWords)
	words := func(field string) string {
		return fmt.Sprintf("has(container.%[1]s) && (container.%[1]s.size() > %[2]d || container.%[1]s.exists(word, %[3]s))", field, maxMatchedWords, word)
	}
	// A pod without containers reaches the expression with a null list, and is rejected only later.
	return fmt.Sprintf("has(object.spec) && has(object.spec.containers) && object.spec.containers != null && "+
		"(%s || object.spec.containers.size() > %d || object.spec.containers.exists(container, has(container.image) && (%s%s) || %s || %s || %s))",
		declaresExpression("object"), maxMatchedContainers, catalogue.ContainsAny("container.image", c.Images()), MoreImages, words("command"), words("args"), evidenceExpression("container.env"))
}

// declaresExpression tests for a role, container or wait-for annotation.
func declaresExpression(pod string) string {
	annotations := pod + ".metadata.annotations"
	return fmt.Sprintf("has(%[1]s.metadata) && has(%[2]s) && ('%[3]s' in %[2]s || '%[4]s' in %[2]s || '%[5]s' in %[2]s)",
		pod, annotations, RoleAnnotation, ContainerAnnotation, WaitForAnnotation)
}

// evidenceExpression tests for a variable that identifies a server.
func evidenceExpression(variables string) string {
	names := make([]string, len(evidences))
	for i := range evidences {
		names[i] = "variable.name == " + strconv.Quote(evidences[i].variable)
	}
	return fmt.Sprintf("has(%[1]s) && (%[1]s.size() > %[2]d || %[1]s.exists(variable, variable.name.endsWith(%[3]q) && (%[4]s)))",
		variables, maxMatchedVariables, evidenceSuffix, strings.Join(names, " || "))
}
