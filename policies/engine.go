// Package policies evaluates Rego rules against facts that Go code extracts from manifests and
// cluster state. The built-in rules and their tests are in rules/, by group. They are plain Rego,
// so `opa test policies/rules` also works.
package policies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/rules/subjects"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Finding is a problem that a rule reported about a fact.
type Finding struct {
	// Rule is the rule's ID.
	Rule     string
	Severity verdict.Severity
	Message  string
	// Advice is the fix for this specific finding. It is empty if the rule's general fix applies.
	Advice string
	// Container is the container that the finding is about. It is empty if there is none, or
	// several.
	Container string
	// Unwaivable explains why the rule cannot be waived. It is empty if it can be.
	Unwaivable string
	// Recent is true if the rule is new and only informs. Since is the version that added it.
	Recent bool
	Since  string
	// Object contains the fact's location. It is the object under review or a related one, such as
	// a workload's Service.
	Object verdict.Object
	// In is the content of Object. Its Document is nil for the object under review and for objects
	// read from a cluster.
	In surroundings.Object
	// Place is the source position of the fact, or of its nearest existing ancestor.
	Place script.Place
	// Path is the fact's field path within the object, even if the field is unset.
	Path string
	// Named is like Path, but identifies list entries by name where they have one.
	Named string
	// Repair is the automatic fix, or nil if there is none.
	Repair *Repair
	// About identifies the finding in a baseline. It is only computed for objects in files.
	About verdict.About

	// origin is only set during the evaluation.
	origin *origin
}

// Engine evaluates rules. It is safe for concurrent use.
type Engine struct {
	queries map[facts.Subject]func() (*query, error)
	// custom holds the bundles that are evaluated in addition to the built-in rules.
	custom atomic.Pointer[[]*Bundle]
}

// New returns an engine with the built-in rules. They are loaded on first use, and each is compiled
// the first time that its guards pass.
func New() *Engine { return newEngine(builtIn) }

func newEngine(read func() (*ruleSet, error)) *Engine {
	engine := &Engine{queries: make(map[facts.Subject]func() (*query, error))}
	for _, subject := range Subjects() {
		engine.queries[subject] = sync.OnceValues(func() (*query, error) {
			rules, err := read()
			if err != nil {
				return nil, err
			}
			return newQuery(subject, rules), nil
		})
	}
	return engine
}

// Judge evaluates the rules for each process in a workload, for the other parts of its pod, and for
// related objects such as its Services. missing lists the workload's missing companion objects, if
// they were computed.
//
// Findings are sorted by rule, object, path and message, and a finding that several processes share
// is returned once. If some rules fail, Judge returns an error along with the findings of the
// others.
func (e *Engine) Judge(ctx context.Context, w *workload.Workload, state surroundings.Surroundings, missing ...facts.Companion) ([]Finding, error) {
	return e.evaluateAll(ctx, observe(ctx, w, state, missing))
}

// JudgeObject is like Judge for an object that runs no recognized process. namespace is used if the
// object does not set one. ok is false if the object has nothing to check.
func (e *Engine) JudgeObject(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings, missing ...facts.Companion) (findings []Finding, ok bool, err error) {
	all := subjectsOf(ctx, root, namespace, state, missing)
	findings, err = e.evaluateAll(ctx, all)
	return findings, len(all) > 0, err
}

// JudgeEach is like Judge for instances that the caller has collected.
func (e *Engine) JudgeEach(ctx context.Context, instances []facts.Instance) ([]Finding, error) {
	return e.evaluateAll(ctx, instances)
}

func (e *Engine) evaluateAll(ctx context.Context, all []facts.Instance) ([]Finding, error) {
	var findings []Finding
	var failed []error
	identify := false
	for _, s := range all {
		if marked, ok := s.(subjects.InFile); ok {
			s, identify = marked.Instance, true
		}
		found, err := e.evaluate(ctx, s)
		if err != nil {
			failed = append(failed, fmt.Errorf("some rules for %s could not be evaluated: %w", s.Called(), err))
		}
		findings = append(findings, found...)
	}
	slices.SortFunc(findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Rule, b.Rule), compareObjects(a.Object, b.Object),
			cmp.Compare(a.Path, b.Path), cmp.Compare(a.Message, b.Message))
	})
	findings = deduplicate(findings)
	for i := range findings {
		if identify {
			findings[i].About = findings[i].origin.about()
		}
		findings[i].origin = nil
	}
	return findings, errors.Join(failed...)
}

// deduplicate merges findings that several processes of a pod share. A merged finding belongs to no
// container, so a waiver for one container does not suppress it.
func deduplicate(sorted []Finding) []Finding {
	all := sorted[:0]
	var last Finding // before its Container was cleared
	for _, finding := range sorted {
		if len(all) > 0 && isShared(finding, last) {
			kept := all[len(all)-1].origin
			kept.merged = append(kept.merged, finding.origin)
			if finding.Container != last.Container {
				all[len(all)-1].Container = ""
			}
			continue
		}
		all, last = append(all, finding), finding
	}
	return all
}

// isShared reports whether two findings differ only in their container.
func isShared(a, b Finding) bool {
	if a.Container != "" {
		a.Message = strings.Replace(a.Message, a.Container, b.Container, 1)
	}
	a.Container, a.Repair, a.origin = b.Container, b.Repair, b.origin
	return a == b
}

func compareObjects(a, b verdict.Object) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

func (e *Engine) evaluate(ctx context.Context, s facts.Instance) ([]Finding, error) {
	prepared, ok := e.queries[s.Named()]
	if !ok {
		return nil, fmt.Errorf("no rules exist for the subject %q", s.Named())
	}
	query, err := prepared()
	if err != nil {
		return nil, err
	}
	findings, err := query.evaluate(ctx, s)
	more, failed := e.evaluateCustom(ctx, s)
	return append(findings, more...), errors.Join(err, failed)
}
