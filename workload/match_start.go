package workload

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
)

// StartExpression returns a CEL expression over a pod named object that is true if the pod starts a
// process of one of the named built-in catalogue entries. It is meant for policies that deny pods,
// so unlike MatchExpression it is false when in doubt, such as for an opaque script. It is also
// false for operator-managed pods.
func StartExpression(rows ...string) string {
	var images, words, operators []string
	for _, d := range catalogue.BuiltIn().Distributions() {
		if d.Owner != nil {
			operators = append(operators, d.Owner.Labels...)
		}
		if !slices.Contains(rows, d.Name) {
			continue
		}
		for i := range d.Images {
			if conditions := d.Images[i].Asked(); conditions != "" {
				images = append(images, conditions)
			}
		}
		for i := range d.Starts {
			if start := &d.Starts[i]; start.Anywhere {
				words = append(words, start.Telling())
			}
		}
	}
	// The same image may run a tool, so require its default command or a server-only variable.
	serves := fmt.Sprintf("!has(container.command) && !has(container.args) || container.?env.orValue([]).exists(variable, variable.name in ['%s'])",
		strings.Join(withPrefix("KAFKA_", append([]string{"LISTENERS", "ADVERTISED_LISTENERS"}, kafkaEvidence[0])), "', '"))
	starts := fmt.Sprintf("(container.?command.orValue([]) + container.?args.orValue([])).exists(word, %s)", catalogue.ContainsAny("word", catalogue.Shortest(words)))
	slices.Sort(operators)
	return fmt.Sprintf("object.spec.?restartPolicy.orValue('Always') == 'Always' && !object.metadata.?labels.orValue({}).exists(name, name in ['%s']) && "+
		"has(object.spec.containers) && object.spec.containers != null && object.spec.containers.exists(container, (%s) && (%s) || %s)",
		strings.Join(slices.Compact(operators), "', '"), strings.Join(images, " || "), serves, starts)
}
