package mesh

import (
	"cmp"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// ruleScope is a set of DestinationRules in one namespace that Istio searches together.
type ruleScope struct {
	namespace string
	kind      scopeKind
	// privateByDefault is true if defaultDestinationRuleExportTo is ".".
	privateByDefault bool
}

type scopeKind int

const (
	// ownRules are visible to pods in the same namespace.
	ownRules scopeKind = iota
	// privateRules are visible only in their own namespace.
	privateRules
	// exportedRules are visible in other namespaces too.
	exportedRules
)

func (s ruleScope) holds(exported exports) bool {
	private := len(exported) == 1 && (exported["."] || exported[s.namespace]) || len(exported) == 0 && s.privateByDefault
	switch s.kind {
	case ownRules:
		return exported["."] || exported.to(s.namespace)
	case privateRules:
		return private
	default:
		return !private
	}
}

// exports is a rule's exportTo set. "." means its own namespace, and "*" or an empty set means all.
type exports map[string]bool

func exportsOf(spec *document.Node) exports {
	if present(spec.Get("workloadSelector")) {
		return exports{".": true} // a workloadSelector overrides exportTo
	}
	exported := exports{}
	for _, to := range spec.Get("exportTo").Items() {
		exported[to.Text()] = true
	}
	return exported
}

func (e exports) to(namespace string) bool { return len(e) == 0 || e["*"] || e[namespace] }

// contains reports whether e is a superset of other.
func (e exports) contains(other exports) bool {
	for namespace := range other {
		if !e[namespace] {
			return false
		}
	}
	return true
}

// group is a set of rules that Istio merges into one.
type group struct {
	exported exports
	selector *document.Node
	rules    []surroundings.Object
}

// deciding returns the rules with a trafficPolicy, the first of which determines the group's
// policy. If none has one, it returns all rules.
func (g *group) deciding() []surroundings.Object {
	with := slices.DeleteFunc(slices.Clone(g.rules), func(rule surroundings.Object) bool { return !present(rule.Root.At("spec", "trafficPolicy")) })
	if len(with) == 0 {
		return g.rules
	}
	return with
}

// groups returns the merged rules in a scope that match the Service most specifically and are
// visible to the client's namespace.
func (o *Outbound) groups(rules []surroundings.Object, from ruleScope) (groups []*group) {
	bestWeight := 0
	var best []surroundings.Object
	for _, rule := range rules {
		spec := rule.Root.Get("spec")
		weight := o.Service.matches(spec.Get("host").Text(), from.namespace)
		if weight < bestWeight || weight < 0 || !from.holds(exportsOf(spec)) {
			continue
		}
		if weight > bestWeight {
			bestWeight, best = weight, nil
		}
		best = append(best, rule)
	}
	// Rules with a workloadSelector come first, then older rules.
	slices.SortStableFunc(best, func(a, b surroundings.Object) int {
		return cmp.Or(cmp.Compare(general(a), general(b)), cmp.Compare(age(a), age(b)))
	})
	for _, rule := range best {
		groups = merge(groups, rule)
	}
	return slices.DeleteFunc(groups, func(g *group) bool { return from.kind == exportedRules && !g.exported.to(o.Namespace) })
}

func general(rule surroundings.Object) int {
	if present(rule.Root.At("spec", "workloadSelector")) {
		return 0
	}
	return 1
}

// merge adds a rule to the groups as mergeDestinationRule in pilot/pkg/model does. That includes a
// quirk: a namespace-private rule is absorbed into a rule with a workloadSelector.
func merge(groups []*group, rule surroundings.Object) []*group {
	added := &group{exported: exportsOf(rule.Root.Get("spec")), rules: []surroundings.Object{rule}}
	if selector := rule.Root.At("spec", "workloadSelector"); present(selector) {
		added.selector = selector
	}
	apart := true
	for _, g := range groups {
		same := maps.Equal(added.exported, g.exported)
		if apart = !same; !same && (len(g.exported) == 0 || !added.exported.contains(g.exported)) {
			continue
		}
		if added.selector != nil && g.selector != nil && !document.Equal(added.selector.Get("matchLabels"), g.selector.Get("matchLabels")) {
			apart = true
			continue
		}
		if (added.selector == nil) == (g.selector == nil) {
			apart = false
		}
		g.rules = append(g.rules, rule)
	}
	if apart {
		groups = append(groups, added)
	}
	return groups
}
