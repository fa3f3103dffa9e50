package settings

import (
	"slices"
	"strings"
)

// Names lists the mutators and rules that settings may refer to.
type Names struct {
	// Mutators lists the mutators whose mode can be set. Templates lists those that only a pod
	// template annotation can enable.
	Mutators, Templates []string
	// Rules returns the IDs of all rules. It is called only if the settings refer to a rule.
	Rules func() []string
	// Unread is true if some rules could not be loaded. Any rule name is then accepted.
	Unread bool
}

// isKnownRule reports whether a rule or rule group with that name exists.
func (r *reader) isKnownRule(name string) bool {
	return r.names.Unread || name != "" && r.names.Rules != nil && slices.ContainsFunc(r.names.Rules(), func(rule string) bool {
		return rule == name || strings.HasPrefix(rule, name+"/")
	})
}
