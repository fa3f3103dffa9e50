package settings

import (
	"regexp"
	"strings"
	"sync"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/internal/findings"
	"github.com/sluice-dev/sluice/verdict"
)

// RulePattern matches the name of a rule or rule group.
const RulePattern = `^[a-z0-9]+(-[a-z0-9]+)*(/[a-z0-9]+(-[a-z0-9]+)*)?$`

var minorVersion = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(findings.VersionPattern) })

// Actions configures how findings are handled, cluster-wide and per namespace.
type Actions struct {
	RuleActions
	// Namespaces overrides the cluster-wide actions for individual namespaces, keyed by name.
	Namespaces map[string]RuleActions `json:"namespaces,omitempty"`
	// DenyUpTo is a minor version of Sluice, such as "0.2". A deny for a group or as the default also
	// applies to the rules that were added up to that version. It defaults to "0.1" in every later
	// version, so that an upgrade denies nothing new.
	DenyUpTo string `json:"denyUpTo,omitempty"`
	// ForbidWaiverAnnotations lists the rules and groups that the annotation sluice.dev/waive cannot
	// waive, such as acl/wildcard-principal. The waivers in the settings still apply.
	ForbidWaiverAnnotations []string `json:"forbidWaiverAnnotations,omitempty"`
}

// RuleActions maps rules to actions.
type RuleActions struct {
	// Default is the action for rules without a more specific entry: deny rejects objects that a
	// user submits, warn returns a warning, audit only records the finding, and off discards it.
	Default verdict.Action `json:"default,omitempty"`
	// Rules sets the action for individual rules, such as mesh/host-port, or for groups, such as
	// mesh.
	Rules map[string]verdict.Action `json:"rules,omitempty"`
}

// Of returns the action for a rule in a namespace, and the settings key that determines it.
// Namespace entries take precedence over cluster-wide ones. Within each, a rule takes precedence
// over its group, and the group over the default. A recent rule is capped at audit unless an entry
// names that exact rule, because users have not seen it yet.
func (a *Actions) Of(rule, namespace string, recent bool) (action verdict.Action, key string) {
	group, _, _ := strings.Cut(rule, "/")
	places := []struct {
		in  RuleActions
		key string
	}{{a.Namespaces[namespace], "actions.namespaces." + namespace}, {a.RuleActions, "actions"}}
	for _, place := range places {
		for _, name := range []string{rule, group} {
			if action, ok := place.in.Rules[name]; ok {
				return limit(action, recent && name != rule), place.key + ".rules." + name
			}
		}
		if place.in.Default != "" {
			return limit(place.in.Default, recent), place.key + ".default"
		}
	}
	return limit(verdict.ActionWarn, recent), ""
}

func limit(action verdict.Action, recent bool) verdict.Action {
	if recent {
		return action.AtMost(verdict.ActionAudit)
	}
	return action
}

// actions parses the actions section.
func (r *reader) actions(n *yaml.Node, into *Actions) {
	own := r.ruleActions("actions", &into.RuleActions)
	r.mapping(n, "actions", append(own, field{"namespaces", func(n *yaml.Node) {
		into.Namespaces = map[string]RuleActions{}
		r.freeMapping(n, "namespaces", func(key, value *yaml.Node) {
			var inside RuleActions
			what := "actions.namespaces." + key.Value
			r.mapping(value, what, r.ruleActions(what, &inside)...)
			into.Namespaces[key.Value] = inside
		})
	}}, field{"denyUpTo", func(n *yaml.Node) {
		r.matching(n, &into.DenyUpTo, minorVersion, `a minor version of Sluice, such as "0.2"`)
	}}, field{"forbidWaiverAnnotations", func(n *yaml.Node) {
		r.ruleList(resolve(n), &into.ForbidWaiverAnnotations)
	}})...)
}

func (r *reader) ruleList(n *yaml.Node, into *[]string) {
	if n.Kind != yaml.SequenceNode {
		r.fail(n.Line, n.Column, "expected a list of rules or rule groups, such as [acl/wildcard-principal]")
		return
	}
	for _, item := range n.Content {
		if item = resolve(item); item.Kind == yaml.ScalarNode && r.isKnownRule(item.Value) {
			*into = append(*into, item.Value)
		} else {
			r.fail(item.Line, item.Column, "unknown rule or rule group %q; run sluice explain to list them", item.Value)
		}
	}
}

func (r *reader) ruleActions(what string, into *RuleActions) []field {
	return []field{{"default", func(n *yaml.Node) {
		choose(r, n, &into.Default, verdict.Actions())
	}}, {"rules", func(n *yaml.Node) {
		into.Rules = map[string]verdict.Action{}
		r.freeMapping(n, what+".rules", func(key, value *yaml.Node) {
			if !r.isKnownRule(key.Value) {
				r.fail(key.Line, key.Column, "unknown rule or rule group %q; run sluice explain to list them", key.Value)
				return
			}
			var action verdict.Action
			choose(r, value, &action, verdict.Actions())
			into.Rules[key.Value] = action
		})
	}}}
}
