package rulelint

import (
	"slices"

	"github.com/open-policy-agent/opa/v1/ast"

	"github.com/sluice-dev/sluice/facts"
)

// Values returns an error for each comparison of a fact with a constant that it has in none of the classes.
func Values(code any, classes []*facts.Class) []error {
	c := &comparisons{classes: classes}
	ast.NewGenericVisitor(func(node any) bool {
		switch node := node.(type) {
		case *ast.Expr:
			if len(node.With) > 0 {
				return true // input may be something else here
			}
			if terms, ok := node.Terms.([]*ast.Term); ok {
				c.call(terms)
			}
		case ast.Call:
			c.call(node)
		}
		return false
	}).Walk(code)
	return c.errors
}

type comparisons struct {
	classes []*facts.Class
	errors  []error
}

// call checks an operator with its operands.
func (c *comparisons) call(terms []*ast.Term) {
	if len(terms) != 3 {
		return
	}
	left, right := terms[1], terms[2]
	switch terms[0].String() {
	case ast.Equal.Name, ast.NotEqual.Name, ast.Equality.Name:
		c.compare(left, right)
		c.compare(right, left)
	case ast.Member.Name:
		if items, ok := right.Value.(interface{ Foreach(func(*ast.Term)) }); ok { // a set or an array
			items.Foreach(func(item *ast.Term) { c.compare(left, item) })
		}
		if name, found := c.definitions(right); len(found) > 0 {
			c.errors = append(c.errors, errorAt(right.Location, "the fact %s is a %s, so nothing is ever in it; use == or contains()", name, found[0].Kind))
		}
	}
}

// definitions returns the name and the definitions of the fact that a term reads as input.NAME.
func (c *comparisons) definitions(term *ast.Term) (name string, all []facts.Definition) {
	ref, ok := term.Value.(ast.Ref)
	if !ok || len(ref) != 2 || !ref[0].Equal(ast.InputRootDocument) {
		return "", nil
	}
	key, _ := ref[1].Value.(ast.String)
	for _, class := range c.classes {
		if row, ok := class.Row(string(key)); ok {
			all = append(all, row.Definition)
		}
	}
	return string(key), all
}

func (c *comparisons) compare(fact, constant *ast.Term) {
	name, definitions := c.definitions(fact)
	if len(definitions) == 0 || !ast.IsConstant(constant.Value) {
		return
	}
	text, _ := constant.Value.(ast.String)
	var valid []string
	for _, definition := range definitions {
		if definition.Kind == facts.Kind(ast.ValueName(constant.Value)) && (definition.Values == nil || slices.Contains(definition.Values, string(text))) {
			return
		}
		for _, value := range definition.Values {
			if !slices.Contains(valid, value) {
				valid = append(valid, value)
			}
		}
	}
	err := errorAt(fact.Location, "the fact %s is a %s, and can never be %v", name, definitions[0].Kind, constant)
	if len(valid) > 0 {
		err = errorAt(fact.Location, "the fact %s can never be %v; valid values are %q", name, constant, valid)
	}
	c.errors = append(c.errors, err)
}
