package policies

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/open-policy-agent/opa/v1/ast"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// Rule is a rule's metadata and documentation, from the OPA METADATA block in its file.
type Rule struct {
	// ID has the form group/kebab-name, which is also the rule's path under rules/.
	ID string `json:"rule"`
	// Group is the part of ID before the slash.
	Group string `json:"-"`
	// Title is a single line without a trailing period.
	Title string `json:"-"`
	// Description explains the problem.
	Description string `json:"-"`
	// Severity is the default severity of the rule's findings.
	Severity verdict.Severity `json:"severity"`
	// Subjects are what the rule checks. All of them must have the facts that it reads.
	Subjects []facts.Subject `json:"subjects"`
	// Modes are the data plane modes in which the rule applies, as in its subject's fact mesh_mode. A
	// rule is not evaluated for a subject that is known to be in another mode. A custom rule applies in
	// all modes unless it lists some.
	Modes []mesh.Mode `json:"modes"`
	// Symptom holds example log lines, one per line.
	Symptom string `json:"symptom"`
	// Signs are fragments of Symptom lines that identify the problem in a log, where "..." matches
	// any text. Lines that healthy servers also log are not signs, so Signs can be empty.
	Signs []string `json:"signs"`
	// Cause explains how the problem arises, and when a finding has a different severity.
	Cause string `json:"cause"`
	// Fix explains how to resolve the problem.
	Fix string `json:"fix"`
	// Since is the minor version of Sluice that added the rule, such as "0.2". It is empty for the
	// rules of the first release, 0.0.
	Since string `json:"since,omitempty"`
	// Proves classifies a rule that was added in 0.2 or later: "outage", "open-access", or "risk" for
	// any other.
	Proves string `json:"proves,omitempty"`
	// About names the facts that identify a finding in a baseline, besides those that identify its
	// subject. If a custom rule does not set it, the message identifies the finding.
	About []string `json:"about,omitempty"`
	// Unwaivable explains why the rule cannot be waived. It is empty if it can be.
	Unwaivable string `json:"unwaivable,omitempty"`
	// Versions describes the affected versions.
	Versions string `json:"versions"`
	// Secret is true if findings point at a secret, so reports must not show the source line.
	Secret bool `json:"secret"`
	// Mechanical is true if some findings have an automatic fix for check --fix.
	Mechanical bool `json:"-"`
	// Source is a URL for further reading.
	Source string `json:"source"`
}

// Release is the minor version of Sluice that these rules belong to.
const Release = findings.MinorVersion

// IsOfRelease reports whether a Sluice version, such as 0.1.3 or v0.1.3, belongs to Release.
func IsOfRelease(version string) bool {
	return strings.HasPrefix(strings.TrimPrefix(version, "v"), Release+".")
}

// Recent reports whether the rule only informs, so that an upgrade does not fail a check that
// passed before. That applies to a rule that proves neither an outage nor open access, until the
// minor version after the one that adds it.
func (r *Rule) Recent() bool {
	return r.Proves == provesRisk && findings.CompareVersions(r.Since, Release) >= 0
}

// provesRisk is the value of Rule.Proves for a rule that only informs at first.
const provesRisk = "risk"

// Rollout explains how a rule that was added after the first release takes effect. It is empty
// for any other rule.
func (r *Rule) Rollout() string {
	if r.Since == "" {
		return ""
	}
	text := "Added in Sluice " + r.Since + ". "
	if r.Recent() {
		text += "It only informs until the next minor version, unless the settings name it. "
	}
	if r.Since == findings.UnsetVersion {
		return strings.TrimSpace(text)
	}
	return text + "A deny for its group or as the default only applies to it if actions.denyUpTo is " + r.Since + " or later."
}

// Rules returns all rules, sorted by ID.
func Rules() []Rule { return slices.Clone(builtInRules()) }

func builtInRules() []Rule {
	set, err := builtIn()
	if err != nil {
		// The rules are embedded and covered by a test.
		panic(err)
	}
	return set.rules
}

// Names returns the IDs of all rules, sorted.
func Names() []string {
	return strs.Of(builtInRules(), func(rule Rule) string { return rule.ID })
}

// NamesWith returns the IDs of the built-in rules, followed by those of bundles.
func NamesWith(bundles []*Bundle) []string {
	names := Names()
	for _, bundle := range bundles {
		for _, rule := range bundle.Rules() {
			names = append(names, rule.ID)
		}
	}
	return names
}

// Lookup returns the built-in rule with the given ID.
func Lookup(id string) (Rule, bool) {
	rules := builtInRules()
	at, found := slices.BinarySearchFunc(rules, id, func(rule Rule, id string) int { return strings.Compare(rule.ID, id) })
	if !found {
		return Rule{}, false
	}
	return rules[at], true
}

//go:embed rules/*/*.rego
var ruleFiles embed.FS

// ruleSet holds rules and their code in parallel slices.
type ruleSet struct {
	rules    []Rule
	outlines []outline
	// programs compile each rule on first use.
	programs []func() (*program, error)
	// libraries are the additional modules for each rule. It is nil for the built-in rules.
	libraries [][]*ast.Module
}

func (b *ruleSet) add(rule Rule, code outline, compiled func() (*program, error)) {
	b.rules, b.outlines, b.programs = append(b.rules, rule), append(b.outlines, code), append(b.programs, sync.OnceValues(compiled))
}

// ruleOf parses a rule's METADATA.
func ruleOf(module *ast.Module) (Rule, error) {
	if len(module.Annotations) != 1 {
		return Rule{}, errors.New("the file must have exactly one METADATA block, above its first rule")
	}
	annotations := module.Annotations[0]
	custom, err := json.Marshal(annotations.Custom)
	if err != nil {
		return Rule{}, err
	}
	decoder := json.NewDecoder(bytes.NewReader(custom))
	decoder.DisallowUnknownFields()
	var rule Rule
	if err := decoder.Decode(&rule); err != nil {
		return Rule{}, fmt.Errorf("METADATA custom: %w", err)
	}
	rule.Group = path.Dir(rule.ID)
	rule.Title = annotations.Title
	rule.Mechanical = slices.ContainsFunc(module.Rules, hasFix)
	for text, from := range map[*string]string{
		&rule.Description: annotations.Description, &rule.Symptom: rule.Symptom,
		&rule.Cause: rule.Cause, &rule.Fix: rule.Fix, &rule.Unwaivable: rule.Unwaivable,
	} {
		*text = strings.TrimSpace(from)
	}
	return rule, nil
}

// hasFix reports whether a rule's finding has a "fix" key.
func hasFix(rule *ast.Rule) bool {
	if rule.Head.Key == nil {
		return false
	}
	finding, ok := rule.Head.Key.Value.(ast.Object)
	return ok && finding.Get(ast.StringTerm("fix")) != nil
}
