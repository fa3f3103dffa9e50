package policies

import "github.com/open-policy-agent/opa/v1/ast"

// guard is a precondition of a rule: the comparisons of facts with constants in one of its bodies.
// If no guard passes, the rule is not evaluated, which makes the common case nearly free.
type guard []comparison

// comparison compares the fact at an index with a bool, an int or a string.
type comparison struct {
	fact  int
	value any
	equal bool
}

// guardsOf returns a rule's guards. Conditions on facts that the subject lacks are dropped.
func (q *query) guardsOf(rule outline) (guards []guard) {
	for _, conditions := range rule.Guards {
		var g guard
		for _, c := range conditions {
			if number, isNumber := c.Value.(float64); isNumber { // JSON decodes numbers as float64
				c.Value = int(number)
			}
			if at := q.index(c.Fact); at >= 0 {
				g = append(g, comparison{at, c.Value, c.Equal})
			}
		}
		guards = append(guards, g)
	}
	return guards
}

// passes reports whether all comparisons hold for a subject.
func (g guard) passes(values *factValues) bool {
	for i := range g {
		if c := &g[i]; (values.value(c.fact) == c.value) != c.equal {
			return false
		}
	}
	return true
}

// compared splits an expression of the form `input.FACT op CONSTANT`. For any other form, fact is
// empty or constant is nil.
func compared(expr *ast.Expr) (fact string, constant ast.Value) {
	if !expr.IsCall() || len(expr.Operands()) != 2 {
		return "", nil
	}
	for _, operand := range expr.Operands() {
		switch of := operand.Value.(type) {
		case ast.Ref:
			if len(of) == 2 && of[0].Equal(ast.InputRootDocument) {
				fact = textOf(of[1])
			}
		case ast.String, ast.Number, ast.Boolean:
			constant = of
		}
	}
	return fact, constant
}

func textOf(term *ast.Term) string {
	if term == nil {
		return ""
	}
	text, _ := term.Value.(ast.String)
	return string(text)
}
