package verdict

import "slices"

// Action is how a finding is handled at admission.
type Action string

// The actions, from least to most strict.
const (
	// ActionOff drops the finding and records a skip instead.
	ActionOff Action = "off"
	// ActionAudit records the finding in reports, metrics and the audit log, without a warning.
	ActionAudit Action = "audit"
	// ActionWarn returns a warning to the client that submitted the object.
	ActionWarn Action = "warn"
	// ActionDeny rejects the object.
	ActionDeny Action = "deny"
)

// Actions returns all actions, strictest first.
func Actions() []Action { return []Action{ActionDeny, ActionWarn, ActionAudit, ActionOff} }

// AtMost returns the less strict of a and limit.
func (a Action) AtMost(limit Action) Action {
	all := Actions()
	return all[max(slices.Index(all, a), slices.Index(all, limit))]
}

// AtLeast reports whether a is at least as strict as threshold.
func (a Action) AtLeast(threshold Action) bool { return a.AtMost(threshold) == threshold }

// Counts reports whether the finding meets a severity threshold: either it is denied, or its
// severity reaches the threshold and its rule is not configured as audit-only.
func (f *Finding) Counts(least Severity) bool {
	return f.Action == ActionDeny || f.Asked != ActionAudit && f.Severity.AtLeast(least)
}
