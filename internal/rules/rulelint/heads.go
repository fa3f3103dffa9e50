package rulelint

import (
	"regexp"
	"slices"

	"github.com/open-policy-agent/opa/v1/ast"
)

// findings is the only rule name that Sluice evaluates.
const findings = "findings"

// Form tells an author what to write.
const Form = `write findings contains {"rule": "GROUP/NAME", "fact": "FACT", "message": "TEXT"} if {...}, ` +
	"below METADATA that sets custom.rule and custom.subjects"

// conftestName matches the rule names that conftest evaluates.
var conftestName = regexp.MustCompile(`^(deny|violation|warn)(_[a-zA-Z0-9]+)*$`)

func nameOf(rule *ast.Rule) string { return rule.Head.Ref()[0].String() }

// NamesRule reports whether a module's METADATA declares a custom rule.
func NamesRule(module *ast.Module) bool {
	return slices.ContainsFunc(module.Annotations, func(a *ast.Annotations) bool { return a.Custom["rule"] != nil })
}

// Reports reports whether a module declares a rule and defines its findings.
func Reports(module *ast.Module) bool {
	return NamesRule(module) && slices.ContainsFunc(module.Rules, func(rule *ast.Rule) bool { return nameOf(rule) == findings })
}

// Heads returns an error for each conftest-style rule that Sluice never evaluates, and for each other
// declared rule without findings. A deny that findings read is a helper, and one that reads findings
// is an adapter for conftest; neither is reported.
func Heads(modules []*ast.Module) (all []error) {
	used := map[string]bool{}
	for _, module := range modules {
		for _, imported := range module.Imports {
			addNames(used, imported.Path)
		}
		for _, rule := range module.Rules {
			if !conftestName.MatchString(nameOf(rule)) && !isTest(rule) {
				addNames(used, rule)
			}
		}
	}
	for _, module := range modules {
		before := len(all)
		for _, rule := range module.Rules {
			if name := nameOf(rule); conftestName.MatchString(name) && len(rule.Head.Args) == 0 && !used[name] && !addNames(map[string]bool{}, rule)[findings] {
				all = append(all, errorAt(rule.Location, "Sluice never evaluates a rule named %s; %s", name, Form))
			}
		}
		if len(all) == before && NamesRule(module) && !Reports(module) {
			all = append(all, errorAt(module.Package.Location, "this file declares a rule, but has no findings; %s", Form))
		}
	}
	return all
}

var testName = regexp.MustCompile(`^(todo_)?test_`)

func isTest(rule *ast.Rule) bool { return testName.MatchString(nameOf(rule)) }

// addNames adds the names by which code may refer to a rule, and returns names.
func addNames(names map[string]bool, code any) map[string]bool {
	ast.WalkTerms(code, func(term *ast.Term) bool {
		switch value := term.Value.(type) {
		case ast.Var:
			names[string(value)] = true
		case ast.Ref:
			for _, step := range value[1:] {
				if key, ok := step.Value.(ast.String); ok && !value[0].Equal(ast.InputRootDocument) {
					names[string(key)] = true
				}
			}
		}
		return false
	})
	return names
}
