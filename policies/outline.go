package policies

import (
	_ "embed"
	"fmt"
	"path"
	"sync"

	"github.com/go-json-experiment/json"
	"github.com/open-policy-agent/opa/v1/ast"
)

// outline is the part of a rule's code that is needed before compiling it.
type outline struct {
	// Facts are the facts that the rule reads as input.NAME.
	Facts []string `json:"facts"`
	// Guards lists, for each rule body, the comparisons that must hold.
	Guards [][]condition `json:"guards"`
}

// condition compares a fact with a constant: a bool, an int or a string.
type condition struct {
	Fact  string `json:"fact"`
	Value any    `json:"value"`
	Equal bool   `json:"equal,omitempty"`
}

// entry is a rule's metadata and outline in the index.
type entry struct {
	Rule
	Title       string `json:"title"`
	Description string `json:"description"`
	Mechanical  bool   `json:"mechanical,omitempty"`
	outline
}

// index holds an entry for each built-in rule, so that a rule is only parsed once its guards pass.
// make generate writes it.
//
//go:embed index.json
var index []byte

// builtIn returns the built-in rules. They are loaded on first use, because most commands do not
// need them.
var builtIn = sync.OnceValues(func() (*ruleSet, error) {
	var entries []entry
	if err := json.Unmarshal(index, &entries); err != nil {
		return nil, fmt.Errorf("parsing the rule index: %w", err)
	}
	read := &ruleSet{}
	for _, one := range entries {
		rule := one.Rule
		rule.Group, rule.Title, rule.Description, rule.Mechanical = path.Dir(rule.ID), one.Title, one.Description, one.Mechanical
		read.add(rule, one.outline, func() (*program, error) {
			name := "rules/" + rule.ID + ".rego"
			text, err := ruleFiles.ReadFile(name)
			if err != nil {
				return nil, err
			}
			module, err := ast.ParseModuleWithOpts(name, string(text), ast.ParserOptions{RegoVersion: ast.RegoV1})
			if err != nil {
				return nil, err
			}
			return compile(module, compileOptions{})
		})
	}
	return read, nil
})

// outlineOf extracts the outline of a rule's module.
func outlineOf(module *ast.Module) outline {
	o := outline{Facts: factsOf(module), Guards: [][]condition{}}
	for _, rule := range module.Rules {
		guard := []condition{}
		for _, expr := range rule.Body {
			if c, ok := conditionOf(expr); ok {
				guard = append(guard, c)
			}
		}
		if rule.Default || rule.Else != nil {
			guard = []condition{} // the rule can produce a value even if its body is false
		}
		o.Guards = append(o.Guards, guard)
	}
	return o
}

// conditionOf parses `input.FACT == CONSTANT` and `input.FACT != CONSTANT`.
func conditionOf(expr *ast.Expr) (c condition, ok bool) {
	fact, constant := compared(expr)
	if c.Fact = fact; fact == "" || expr.Negated || len(expr.With) > 0 {
		return c, false
	}
	switch operator := expr.Operator(); {
	case operator.Equal(ast.Equal.Ref()):
		c.Equal = true
	case !operator.Equal(ast.NotEqual.Ref()):
		return c, false
	}
	switch constant := constant.(type) {
	case ast.Boolean:
		c.Value = bool(constant)
	case ast.String:
		c.Value = string(constant)
	case ast.Number:
		number, whole := constant.Int()
		c.Value, ok = number, whole
		return c, ok
	default:
		return c, false
	}
	return c, true
}
