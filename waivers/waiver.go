// Package waivers parses waivers, which suppress a rule's findings until an expiry date and must
// give a reason. An invalid waiver suppresses nothing.
package waivers

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
)

// Annotation holds the waivers of an object or its pod template, as a YAML list.
const Annotation = "sluice.dev/waive"

// Input limits.
const (
	// MaxCount is the maximum number of waivers in one list.
	MaxCount = 64
	// MaxReason is the maximum length of a reason in bytes. Reasons are displayed on one line.
	MaxReason = 500
	// maxText is the maximum length of the annotation in bytes.
	maxText = 32 << 10
)

// Regular expressions for the Rule and Expires fields.
const (
	RulePattern    = `^[a-z0-9]+(-[a-z0-9]+)*/[a-z0-9]+(-[a-z0-9]+)*$`
	ExpiresPattern = `^[0-9]{4}-[0-9]{2}-[0-9]{2}$`
)

// Waiver suppresses the findings of one rule.
type Waiver struct {
	// Rule is the rule ID, such as mesh/host-port.
	Rule string `json:"rule"`
	// Container limits the waiver to one container. If empty, it covers all findings, including
	// those that belong to no container.
	Container string `json:"container,omitempty"`
	// Namespace and Name limit the waiver to matching objects; empty matches all. They are only
	// allowed in the settings. A controller's name also matches the objects that it creates.
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name,omitempty"`
	// Reason is the justification for the waiver.
	Reason string `json:"reason"`
	// Expires is the last valid day in UTC, such as 2027-01-31.
	Expires string `json:"expires"`
}

// Expired reports whether the last valid day has passed. An invalid date counts as expired.
func (w *Waiver) Expired(now time.Time) bool {
	last, err := time.Parse(time.DateOnly, w.Expires)
	return err != nil || !now.UTC().Before(last.AddDate(0, 0, 1))
}

// Covers reports whether the waiver matches a rule and container, regardless of expiry.
func (w *Waiver) Covers(rule, container string) bool {
	return w.Rule == rule && (w.Container == "" || w.Container == container)
}

// Error is a problem at a position in a waiver list. Line and Column are 1-based.
type Error struct {
	Line, Column int
	Err          error
}

func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error, without the position.
func (e *Error) Unwrap() error { return e.Err }

// Parse parses the value of Annotation. It returns the valid waivers and one Error per problem.
// known reports whether a rule exists.
func Parse(text string, known func(rule string) bool) ([]Waiver, []*Error) {
	if len(text) > maxText {
		return nil, []*Error{{1, 1, fmt.Errorf("the annotation must not exceed %d bytes", maxText)}}
	}
	var documents []yaml.Node
	if err := yaml.Load([]byte(text), &documents, yaml.WithAllDocuments()); err != nil {
		if at, ok := errors.AsType[*yaml.LoadError](err); ok && at.Mark.Line > 0 {
			return nil, []*Error{{at.Mark.Line, at.Mark.Column, errors.New(at.Message)}}
		}
		return nil, []*Error{{1, 1, err}}
	}
	if len(documents) != 1 || len(documents[0].Content) == 0 {
		return nil, []*Error{{1, 1, errNoList}}
	}
	return Read(documents[0].Content[0], false, known)
}

var errNoList = errors.New("expected a list, such as [{rule: mesh/host-port, container: kafka, reason: …, expires: 2027-01-31}]")

// Read is like Parse for an already parsed list. If inSettings is true, the keys namespace and name
// are also allowed.
func Read(list *yaml.Node, inSettings bool, known func(rule string) bool) ([]Waiver, []*Error) {
	if list.Kind != yaml.SequenceNode {
		return nil, []*Error{{list.Line, list.Column, errNoList}}
	}
	if len(list.Content) > MaxCount {
		return nil, []*Error{{list.Line, list.Column, fmt.Errorf("too many waivers: found %d, the maximum is %d", len(list.Content), MaxCount)}}
	}
	var valid []Waiver
	var errs []*Error
	for _, item := range list.Content {
		waiver, problems := readOne(item, inSettings, known)
		if len(problems) == 0 {
			valid = append(valid, waiver)
		}
		errs = append(errs, problems...)
	}
	return valid, errs
}

func readOne(item *yaml.Node, inSettings bool, known func(rule string) bool) (w Waiver, errs []*Error) {
	fail := func(at *yaml.Node, format string, arguments ...any) {
		errs = append(errs, &Error{at.Line, at.Column, fmt.Errorf(format, arguments...)})
	}
	fields := map[string]*string{"rule": &w.Rule, "container": &w.Container, "reason": &w.Reason, "expires": &w.Expires}
	keys := "rule, container, reason and expires"
	if inSettings {
		fields["namespace"], fields["name"] = &w.Namespace, &w.Name
		keys = "rule, container, namespace, name, reason and expires"
	}
	if item.Kind != yaml.MappingNode {
		fail(item, "a waiver must be a mapping with the keys %s", keys)
		return w, errs
	}
	places := map[string]*yaml.Node{}
	for i := 0; i+1 < len(item.Content); i += 2 {
		key, value := item.Content[i], item.Content[i+1]
		into, ok := fields[key.Value]
		switch {
		case !ok || key.Kind != yaml.ScalarNode:
			fail(key, "unknown key %q: valid keys are %s", key.Value, keys)
		case places[key.Value] != nil:
			fail(key, "duplicate key %s", key.Value)
		// Accept any non-null scalar, because YAML may tag an unquoted date as a timestamp.
		case value.Kind != yaml.ScalarNode || value.Tag == "!!null" || strings.TrimSpace(value.Value) == "":
			fail(value, "%s must be a non-empty string", key.Value)
			places[key.Value] = value
		default:
			*into, places[key.Value] = strings.TrimSpace(value.Value), value
		}
	}
	for _, key := range []string{"rule", "reason", "expires"} {
		if places[key] == nil {
			fail(item, "%s is missing: a waiver requires rule, reason and expires", key)
		}
	}
	if w.Rule != "" && !known(w.Rule) {
		fail(places["rule"], "unknown rule %q; rule groups cannot be waived", truncate(w.Rule))
	}
	if len(w.Reason) > MaxReason {
		fail(places["reason"], "the reason must not exceed %d bytes", MaxReason)
	}
	if w.Expires != "" {
		if _, err := time.Parse(time.DateOnly, w.Expires); err != nil {
			fail(places["expires"], "invalid date %q: use YYYY-MM-DD, such as 2027-01-31", truncate(w.Expires))
		}
	}
	return w, errs
}

// truncate shortens user input for use in error messages.
func truncate(text string) string {
	const maxLen = 64
	if len(text) <= maxLen {
		return text
	}
	return strings.ToValidUTF8(text[:maxLen], "") + "..."
}
