package policies

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/open-policy-agent/opa/v1/ast"
	"github.com/open-policy-agent/opa/v1/metrics"
	"github.com/open-policy-agent/opa/v1/storage"
	"github.com/open-policy-agent/opa/v1/storage/inmem"
	"github.com/open-policy-agent/opa/v1/topdown"

	"github.com/sluice-dev/sluice/facts"
)

// query holds the rules for one subject.
type query struct {
	class *facts.Class
	// facts are the facts that at least one of the rules reads.
	facts []*facts.Row
	rules []boundRule
	// custom is true for the rules of a bundle.
	custom bool
	// pool holds factValues for reuse.
	pool sync.Pool
}

// boundRule is a rule prepared for one subject. Each rule is evaluated separately with only the
// facts that it reads, so a rule that fails or hangs does not affect others, and rules whose guards
// fail cost nothing.
type boundRule struct {
	Rule
	// guards determine whether the rule needs to be evaluated.
	guards []guard
	// facts are indexes into query.facts. object is true if the rule also reads input.object.
	facts  []int
	object bool
	// resources is true if the rule also applies to pods described by an operator's resource.
	resources bool
	// compile compiles the rule on its first call.
	compile func() (*program, error)
	// limit is the timeout for one evaluation, and paused records that a limit was exceeded.
	limit  time.Duration
	paused *pause
	// cache is nil for rules that can read more than facts.
	cache *resultCache
}

// program is a compiled rule.
type program struct {
	body        ast.Body
	compiler    *ast.Compiler
	compiled    ast.QueryCompiler
	store       storage.Store
	transaction storage.Transaction // read-only, so it is never closed
}

// findingVariable is the query variable that is bound to each finding.
const findingVariable = ast.Var("finding")

func newQuery(subject facts.Subject, rules *ruleSet) *query {
	q := &query{class: classOf(subject), custom: rules.libraries != nil}
	for i, rule := range rules.rules {
		if !slices.Contains(rule.Subjects, subject) {
			continue
		}
		one := boundRule{Rule: rule, compile: rules.programs[i], limit: evaluationLimit, paused: &pause{}}
		err := q.addFacts(&one, rules.outlines[i].Facts)
		if rules.libraries != nil {
			q.addLibraryFacts(&one, rules.libraries[i])
		} else if !one.object {
			one.cache = &resultCache{}
		}
		if err != nil {
			one.guards, one.compile = []guard{nil}, func() (*program, error) { return nil, err }
		} else {
			one.guards = q.guardsOf(rules.outlines[i])
		}
		one.resources = !one.object && !slices.ContainsFunc(one.facts, func(at int) bool { return !q.class.ToldByResources(q.facts[at].Name) })
		q.rules = append(q.rules, one)
	}
	return q
}

// compileOptions holds what a rule can use besides its own module.
type compileOptions struct {
	libraries []*ast.Module
	data      map[string]any
	// capabilities restricts the available built-ins; nil allows all.
	capabilities *ast.Capabilities
}

// compile compiles one rule.
func compile(module *ast.Module, with compileOptions) (*program, error) {
	p := &program{compiler: ast.NewCompiler()}
	if with.capabilities != nil {
		p.compiler = p.compiler.WithCapabilities(with.capabilities)
	}
	home := module.Package.Path
	modules := map[string]*ast.Module{module.Package.Location.File: module}
	for _, library := range with.libraries {
		modules[library.Package.Location.File] = library
	}
	if p.compiler.Compile(modules); p.compiler.Failed() {
		return nil, p.compiler.Errors
	}
	findings := ast.NewTerm(home.Append(ast.StringTerm("findings")).Append(ast.NewTerm(findingVariable)))
	p.compiled = p.compiler.QueryCompiler()
	body, err := p.compiled.Compile(ast.NewBody(ast.NewExpr(findings)))
	if err != nil {
		return nil, err
	}
	p.body = body
	p.store = inmem.New()
	if with.data != nil {
		p.store = inmem.NewFromObject(with.data)
	}
	p.transaction, err = p.store.NewTransaction(context.Background())
	return p, err
}

// addFacts records the facts that a rule reads. It returns an error for an unknown fact.
func (q *query) addFacts(rule *boundRule, names []string) error {
	for _, name := range names {
		if name == wholeObject {
			rule.object = true
			continue
		}
		at := q.index(name)
		if at < 0 {
			row, ok := q.class.Row(name)
			if !ok {
				return fmt.Errorf("unknown fact %q", name)
			}
			at, q.facts = len(q.facts), append(q.facts, row)
		}
		if !slices.Contains(rule.facts, at) {
			rule.facts = append(rule.facts, at)
		}
	}
	return nil
}

// addLibraryFacts records the subject's facts that a rule's libraries read. Libraries may also read
// facts of other subjects, which stay undefined.
func (q *query) addLibraryFacts(rule *boundRule, libraries []*ast.Module) {
	for _, library := range libraries {
		names := slices.DeleteFunc(factsOf(library), func(name string) bool {
			_, known := q.class.Row(name)
			return !known && name != wholeObject
		})
		// Unknown facts were filtered out above.
		_ = q.addFacts(rule, names)
	}
}

// wholeObject is the input key for the object that is or contains the subject. It is only built for
// rules that read it.
const wholeObject = "object"

// index returns the index of a fact in q.facts, or -1.
func (q *query) index(name string) int {
	return slices.IndexFunc(q.facts, func(known *facts.Row) bool { return known.Name == name })
}

// factsOf returns the facts that a module reads as input.NAME.
func factsOf(module *ast.Module) []string {
	var names []string
	ast.WalkRefs(module, func(ref ast.Ref) bool {
		if len(ref) > 1 && ref[0].Equal(ast.InputRootDocument) {
			if name, ok := ref[1].Value.(ast.String); ok {
				names = append(names, string(name))
			}
		}
		return false
	})
	return names
}

// evaluate returns the findings for a subject. If some rules fail, it returns an error that names
// each of them, along with the findings of the others.
func (q *query) evaluate(ctx context.Context, s facts.Instance) (findings []Finding, err error) {
	values := q.acquire(s)
	defer q.release(values)
	described := facts.IsDescribed(s)
	var failed []error
	for i := range q.rules {
		rule := &q.rules[i]
		if described && !rule.resources {
			continue
		}
		if !slices.ContainsFunc(rule.guards, func(g guard) bool { return g.passes(values) }) {
			continue
		}
		found, err := q.apply(ctx, rule, values)
		switch {
		case ctx.Err() != nil:
			return findings, context.Cause(ctx)
		case err != nil:
			failed = append(failed, fmt.Errorf("rule %s: %w", rule.ID, err))
		default:
			findings = append(findings, found...)
		}
	}
	return findings, errors.Join(failed...)
}

// apply evaluates one rule unless it is paused.
func (q *query) apply(ctx context.Context, rule *boundRule, values *factValues) ([]Finding, error) {
	if why := rule.paused.active(); why != nil {
		return nil, why
	}
	program, err := rule.compile()
	if err != nil {
		return nil, err
	}
	findings, err := q.run(ctx, rule, program, values)
	if errors.Is(err, errMemory) {
		// Retry once, because another goroutine may have caused the heap growth.
		findings, err = q.run(ctx, rule, program, values)
	}
	if errors.Is(err, errMemory) || errors.Is(err, errTime) {
		return nil, rule.paused.begin(err)
	}
	return findings, err
}

func (q *query) run(ctx context.Context, rule *boundRule, program *program, values *factValues) ([]Finding, error) {
	if rule.cache == nil {
		found, err := q.eval(ctx, rule, program, values)
		return q.findings(rule, values, found, err)
	}
	facts := values.cacheKey(rule)
	found, known := rule.cache.get(facts)
	if known {
		return q.findings(rule, values, found, nil)
	}
	found, err := q.eval(ctx, rule, program, values)
	if err == nil {
		rule.cache.put(facts, found)
	}
	return q.findings(rule, values, found, err)
}

// findings converts a rule's results to findings.
func (q *query) findings(rule *boundRule, values *factValues, raw []*ast.Term, failed error) ([]Finding, error) {
	if failed != nil {
		return nil, failed
	}
	var findings []Finding
	for _, one := range raw {
		finding, err := q.finding(&rule.Rule, values.subject, one)
		if err != nil {
			return nil, err
		}
		findings = append(findings, finding)
	}
	return findings, nil
}

// eval runs a rule in OPA and returns its results.
func (q *query) eval(ctx context.Context, rule *boundRule, program *program, values *factValues) (raw []*ast.Term, err error) {
	cancel := topdown.NewCancel()
	input := values.input(rule)
	watch := newWatchdog(cancel, rule.limit)
	if ctx.Done() != nil {
		defer context.AfterFunc(ctx, cancel.Cancel)()
	}
	err = topdown.NewQuery(program.body).
		WithQueryCompiler(program.compiled).
		WithCompiler(program.compiler).
		WithStore(program.store).
		WithTransaction(program.transaction).
		WithInput(input).
		WithMetrics(metrics.NoOp()).
		WithCancel(cancel).
		Iter(ctx, func(result topdown.QueryResult) error {
			raw = append(raw, result[findingVariable])
			return nil
		})
	if why := watch.stop(); why != nil && topdown.IsCancel(err) {
		return nil, why
	}
	return raw, err
}
