// Package verdict defines the result of reviewing an object: its changes, skips and findings. The
// webhook and the CLI produce the same Verdict for the same object, settings and cluster state.
package verdict

import (
	"bytes"
	"cmp"
	"encoding/json"
)

// Object identifies the Kubernetes object that a result refers to.
type Object struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
}

// String returns the kind and name, including the namespace if it is known, as in "StatefulSet
// kafka/broker".
func (o Object) String() string {
	name := o.Name
	if name == "" {
		name = "(unnamed)"
	}
	if o.Namespace != "" {
		name = o.Namespace + "/" + name
	}
	return o.Kind + " " + name
}

// Location is a position in a source file. It is zero for objects that came from the API server.
type Location struct {
	File string `json:"file,omitempty"`
	// Line and Column are 1-based. Columns count characters.
	Line   int `json:"line,omitempty"`
	Column int `json:"column,omitempty"`
	// Within is the position inside a ConfigMap, if any, as in "line 3 of zoo.cfg in ConfigMap
	// zookeeper". It can be set even if File is empty.
	Within string `json:"within,omitempty"`
}

// Change is a change that Sluice made, or would have made in shadow mode.
type Change struct {
	Reason   Code   `json:"reason"`
	Message  string `json:"message"`
	Location        // position of the nearest node that existed before the change
	Object   Object `json:"object"`
	// Path is the changed field, as in "spec.containers[0].env[2].value".
	Path string `json:"path"`
	// Shadow is true if the change was computed but not applied.
	Shadow bool `json:"shadow,omitempty"`
}

// Skip is a change that Sluice considered but did not make.
type Skip struct {
	Reason  Code   `json:"reason"`
	Message string `json:"message"`
	Location
	Object Object `json:"object"`
}

// Finding is a problem that a rule reported about a fact.
type Finding struct {
	// Rule is the rule ID, in the form group/kebab-name.
	Rule     string   `json:"rule"`
	Severity Severity `json:"severity"`
	// Action is how the finding is handled at admission. It is never ActionOff.
	Action Action `json:"action"`
	// Asked is the action that the settings configure. Action is less strict for objects created by
	// a controller, where a warning or denial would not reach a user.
	Asked Action `json:"-"`
	// NotDenied explains why a deny in the settings does not apply to this finding. It is empty if
	// there is no such deny, or if it applies. Action stays deny if only the lack of a webhook prevents it.
	NotDenied string `json:"notDenied,omitempty"`
	Message   string `json:"message"`
	// Advice is the fix for this specific finding. It is empty if the rule's general fix applies.
	Advice string `json:"advice,omitempty"`
	Location
	Object Object `json:"object"`
	// Path is the field that the fact comes from, even if that field is unset.
	Path string `json:"path"`
	// Fingerprint is 32 hexadecimal digits that identify the finding's rule and location across runs.
	// It does not change when lines or named list entries move, or when the message is reworded.
	// Findings of the same rule at the same location share a fingerprint.
	Fingerprint string `json:"fingerprint"`
	// About identifies the finding in a baseline, along with its rule and object. It is empty for an
	// object from a cluster.
	About About `json:"about,omitempty"`
	// Fix is the automatic fix, or nil if there is none.
	Fix *Fix `json:"fix,omitempty"`
}

// About lists what a finding is about, such as each client that is cut off, as a JSON array of
// objects with string values. It is a string so that findings stay comparable.
type About string

// MarshalJSON implements json.Marshaler.
func (a About) MarshalJSON() ([]byte, error) { return []byte(cmp.Or(a, "null")), nil }

// UnmarshalJSON implements json.Unmarshaler.
func (a *About) UnmarshalJSON(data []byte) error {
	var compact bytes.Buffer
	err := json.Compact(&compact, data)
	if compact.String() != "null" {
		*a = About(compact.String())
	}
	return err
}

// Fix is a set of file edits that resolves a finding.
type Fix struct {
	File string `json:"file"`
	// Edits are in file order.
	Edits []Edit `json:"edits,omitempty"`
	// Refused explains why the fix must be made manually. If it is set, Edits is empty.
	Refused string `json:"refused,omitempty"`
	// Creates is the object that the fix adds, along with any related objects. It is nil if the fix
	// modifies an existing object.
	Creates *Object `json:"creates,omitempty"`
}

// Edit replaces a half-open range of a file with Text. Lines and columns are 1-based, and columns
// count characters.
type Edit struct {
	Line      int    `json:"line"`
	Column    int    `json:"column"`
	EndLine   int    `json:"endLine"`
	EndColumn int    `json:"endColumn"`
	Text      string `json:"text"`
}

// Where describes the finding's position within its object, for display.
func (f *Finding) Where() string {
	if f.Within == "" {
		return f.Path
	}
	return f.Path + ", " + f.Within
}

// Verdict holds all results for one object.
type Verdict struct {
	Findings []Finding
	Changes  []Change
	Skips    []Skip
}

// Changed reports whether any change was applied. Shadow changes do not count.
func (v *Verdict) Changed() bool {
	for i := range v.Changes {
		if !v.Changes[i].Shadow {
			return true
		}
	}
	return false
}
