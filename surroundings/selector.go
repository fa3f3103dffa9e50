package surroundings

import (
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
)

// operators maps the operators of matchExpressions.
var operators = map[string]selection.Operator{
	"In": selection.In, "NotIn": selection.NotIn, "Exists": selection.Exists, "DoesNotExist": selection.DoesNotExist,
}

// Selects reports whether a label selector, as in a policy/v1 PodDisruptionBudget or an affinity,
// matches a pod's labels. An empty selector matches everything. A missing or invalid one matches
// nothing.
func Selects(selector, pod *document.Node) bool {
	if selector == nil {
		return false
	}
	set := labels.Set(Labels(pod))
	if !labels.SelectorFromSet(Labels(selector.Get("matchLabels"))).Matches(set) {
		return false
	}
	for _, expression := range selector.Get("matchExpressions").Items() {
		values := strs.Of(expression.Get("values").Items(), (*document.Node).Text)
		requirement, err := labels.NewRequirement(expression.Get("key").Text(), operators[expression.Get("operator").Text()], values)
		if err != nil || !requirement.Matches(set) {
			return false
		}
	}
	return true
}

// HasLabels reports whether a pod's labels include all the wanted ones.
func HasLabels(pod, wanted *document.Node) bool {
	return !slices.ContainsFunc(wanted.Entries(), func(label *document.Node) bool {
		return pod.Get(label.Key).Text() != label.Text()
	})
}

// Labels converts a labels or matchLabels node to a map.
func Labels(node *document.Node) map[string]string {
	all := map[string]string{}
	for _, label := range node.Entries() {
		all[label.Key] = label.Text()
	}
	return all
}
