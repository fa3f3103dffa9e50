package policies

import (
	"slices"
	"strings"

	"github.com/open-policy-agent/opa/v1/ast"
	"github.com/open-policy-agent/opa/v1/bundle"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/rules/rulelint"
)

// notes is embedded, so that rulelint.Warnings can read it.
type notes = rulelint.Notes

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.rego") }

// modulesOf returns a bundle's modules, except tests.
func modulesOf(files *bundle.Bundle) (all []*ast.Module) {
	for i := range files.Modules {
		if module := files.Modules[i].Parsed; !isTestFile(module.Package.Location.File) {
			all = append(all, module)
		}
	}
	return all
}

// notesOn returns the warnings about code that can never report anything.
func notesOn(modules []*ast.Module) notes {
	warnings := rulelint.Heads(modules)
	for _, module := range modules {
		subjects := Subjects() // any rule may use a library
		if rule, err := ruleOf(module); err == nil && rulelint.NamesRule(module) {
			subjects = rule.Subjects
		}
		warnings = append(warnings, rulelint.Values(module, classesOf(subjects))...)
	}
	return rulelint.NotesOf(warnings)
}

// classesOf returns the classes of the subjects that exist.
func classesOf(subjects []facts.Subject) (all []*facts.Class) {
	for _, subject := range subjects {
		if class := classOf(subject); class != nil && !slices.Contains(all, class) {
			all = append(all, class)
		}
	}
	return all
}
