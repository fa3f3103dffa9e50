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

// query is the rules for one subject.
type query struct {
	class *facts.Class
	// facts are those to which one of the rules refers.
	facts []*facts.Row
	rules []applied
	// spare are those who have looked at a subject, and may look at another one.
	spare sync.Pool
}

// applied is a rule as it is applied to one subject. Each is evaluated by itself, over the
// facts to which it refers: so that one that fails or does not end takes no other along, and
// only what may find something costs anything.
type applied struct {
	Rule
	// guards tell when the rule need not be evaluated.
	guards []guard
	// facts are the places of its facts among those of the query; object says that it looks
	// at the whole object, too.
	facts  []int
	object bool
	// resources says that it judges what operators' resources say of their pods, too.
	resources bool
	// compile prepares the evaluation, once.
	compile func() (*program, error)
	// limit bounds one evaluation, and paused says when one went beyond the bounds.
	limit  time.Duration
	paused *pause
	// answers is nil for a rule that may see more than facts.
	answers *answers
}

// program is what evaluates a rule.
type program struct {
	body        ast.Body
	compiler    *ast.Compiler
	compiled    ast.QueryCompiler
	store       storage.Store
	transaction storage.Transaction // never closed, as nothing is ever written
}

// findingVariable is bound to one finding after the other.
const findingVariable = ast.Var("finding")

func newQuery(subject facts.Subject, rules *book) *query {
	q := &query{class: classOf(subject)}
	for i, rule := range rules.rules {
		if !slices.Contains(rule.Subjects, subject) {
			continue
		}
		one := applied{Rule: rule, compile: rules.programs[i], limit: evaluationLimit, paused: &pause{}}
		err := q.need(&one, rules.outlines[i].Facts)
		if rules.libraries != nil {
			q.needKnown(&one, rules.libraries[i])
		} else if !one.object {
			one.answers = &answers{}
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

// shared is what a rule may use beside its own code.
type shared struct {
	libraries []*ast.Module
	data      map[string]any
	// capabilities are the functions that there are; nil for all.
	capabilities *ast.Capabilities
}

// compile prepares the evaluation of one rule.
func compile(module *ast.Module, with shared) (*program, error) {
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

// need notes which facts a rule is given.
func (q *query) need(rule *applied, names []string) error {
	for _, name := range names {
		if name == wholeObject {
			rule.object = true
			continue
		}
		at := q.index(name)
		if at < 0 {
			row, ok := q.class.Row(name)
			if !ok {
				return fmt.Errorf("there is no fact called %q", name)
			}
			at, q.facts = len(q.facts), append(q.facts, row)
		}
		if !slices.Contains(rule.facts, at) {
			rule.facts = append(rule.facts, at)
		}
	}
	return nil
}

// needKnown notes the facts of the subject to which the libraries of a rule refer. They may
// refer to those of others, which are undefined here.
func (q *query) needKnown(rule *applied, libraries []*ast.Module) {
	for _, library := range libraries {
		names := slices.DeleteFunc(factsOf(library), func(name string) bool {
			_, known := q.class.Row(name)
			return !known && name != wholeObject
		})
		// None of these is unknown.
		_ = q.need(rule, names)
	}
}

// wholeObject is the name by which rules see the object that a subject is, or is a part of:
// input.object. It is made only for those that refer to it.
const wholeObject = "object"

// index returns the place of a fact among those of the query, or -1.
func (q *query) index(name string) int {
	return slices.IndexFunc(q.facts, func(known *facts.Row) bool { return known.Name == name })
}

// factsOf lists the facts that a rule refers to as input.NAME.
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

// evaluate returns what the rules find of a subject. An error names each rule that could not
// be applied; the findings of all others are returned with it.
func (q *query) evaluate(ctx context.Context, s facts.Instance) (findings []Finding, err error) {
	seen := q.begin(s)
	defer q.end(seen)
	described := facts.IsDescribed(s)
	var failed []error
	for i := range q.rules {
		rule := &q.rules[i]
		if described && !rule.resources {
			continue
		}
		if !slices.ContainsFunc(rule.guards, func(g guard) bool { return g.lets(seen) }) {
			continue
		}
		found, err := q.apply(ctx, rule, seen)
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

// apply evaluates one rule, unless it was stopped a moment ago.
func (q *query) apply(ctx context.Context, rule *applied, seen *observed) ([]Finding, error) {
	if why := rule.paused.holds(); why != nil {
		return nil, why
	}
	program, err := rule.compile()
	if err != nil {
		return nil, err
	}
	findings, err := q.run(ctx, rule, program, seen)
	if errors.Is(err, errMemory) {
		// Somebody else may have taken it.
		findings, err = q.run(ctx, rule, program, seen)
	}
	if errors.Is(err, errMemory) || errors.Is(err, errTime) {
		return nil, rule.paused.begin(err)
	}
	return findings, err
}

func (q *query) run(ctx context.Context, rule *applied, program *program, seen *observed) ([]Finding, error) {
	if rule.answers == nil {
		found, err := q.ask(ctx, rule, program, seen)
		return q.findings(rule, seen, found, err)
	}
	facts := seen.sum(rule)
	found, known := rule.answers.of(facts)
	if known {
		return q.findings(rule, seen, found, nil)
	}
	found, err := q.ask(ctx, rule, program, seen)
	if err == nil {
		rule.answers.keep(facts, found)
	}
	return q.findings(rule, seen, found, err)
}

// findings makes them of what a rule has said.
func (q *query) findings(rule *applied, seen *observed, said []*ast.Term, failed error) ([]Finding, error) {
	if failed != nil {
		return nil, failed
	}
	var findings []Finding
	for _, one := range said {
		finding, err := q.finding(&rule.Rule, seen.subject, one)
		if err != nil {
			return nil, err
		}
		findings = append(findings, finding)
	}
	return findings, nil
}

// ask evaluates a rule, and returns what it says.
func (q *query) ask(ctx context.Context, rule *applied, program *program, seen *observed) (said []*ast.Term, err error) {
	cancel := topdown.NewCancel()
	input := seen.object(rule)
	watch := newWatch(cancel, rule.limit)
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
			said = append(said, result[findingVariable])
			return nil
		})
	if why := watch.end(); why != nil && topdown.IsCancel(err) {
		return nil, why
	}
	return said, err
}
