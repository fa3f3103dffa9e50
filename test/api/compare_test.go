package api

import (
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// module maps the import paths of a module's public packages to their types.
type module map[string]*types.Package

// load type-checks the importable, non-test packages of the module in dir.
func load(t *testing.T, dir string) module {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes, Dir: dir, Context: t.Context()}, "./...")
	if err != nil {
		t.Fatal(err)
	}
	public := module{}
	for _, p := range loaded {
		if len(p.Errors) > 0 {
			t.Fatalf("%s does not compile in %s: %v", p.PkgPath, dir, p.Errors[0])
		}
		if p.Name != "main" && !strings.Contains(p.PkgPath, "/internal/") && !strings.Contains(p.PkgPath, "/test/") {
			public[p.PkgPath] = p.Types
		}
	}
	if len(public) == 0 {
		t.Fatalf("no packages in %s", dir)
	}
	return public
}

// incompatibilities returns what apidiff reports as incompatible between two versions of a
// module, sorted, each as "PACKAGE: CHANGE".
//
// apidiff compares one package at a time, so it does not know that an alias in another package
// keeps a renamed or moved type compatible. Such reports are dropped, and a moved type is
// compared with its new declaration instead.
func incompatibilities(old, current module) []string {
	var all []string
	for path, before := range old {
		after := current[path]
		if after == nil {
			all = append(all, path+": removed")
			continue
		}
		for _, message := range current.changes(before, after) {
			all = append(all, path+": "+message)
		}
		for _, name := range before.Scope().Names() {
			moved := current.declaration(path, name)
			if moved == nil || moved.Pkg() == after || old.declaration(path, name) != before.Scope().Lookup(name) {
				continue
			}
			if current[moved.Pkg().Path()] == nil { // an internal package need not keep the earlier name
				moved.Pkg().Scope().Insert(types.NewTypeName(moved.Pos(), moved.Pkg(), name, moved.Type()))
			}
			aboutType := regexp.MustCompile(`^(\(\*)?` + name + `\b`)
			for _, message := range current.changes(before, moved.Pkg()) {
				if aboutType.MatchString(message) {
					all = append(all, path+": "+message)
				}
			}
		}
	}
	// This constant is the version itself.
	all = slices.DeleteFunc(all, regexp.MustCompile(`\bpolicies: Release: value changed `).MatchString)
	slices.Sort(all)
	return slices.Compact(all)
}

var typeChange = regexp.MustCompile(`: changed from (.+) to (.+)$`)

// changes returns the incompatible changes from before to after, except those that only replace
// a type with its alias.
func (m module) changes(before, after *types.Package) []string {
	var messages []string
	for _, change := range apidiff.Changes(before, after).Changes {
		sides := typeChange.FindStringSubmatch(change.Message)
		sameType := len(sides) == 3 && m.resolve(before.Path(), sides[1]) == m.resolve(after.Path(), sides[2])
		if !change.Compatible && !sameType {
			messages = append(messages, change.Message)
		}
	}
	return messages
}

var typeName = regexp.MustCompile(`(?:([\w./-]+)\.)?\b([A-Z]\w*)`)

// domain matches the directories between internal and a package. No importer can name them.
var domain = regexp.MustCompile(`/internal/(?:\w+/)+`)

// resolve fully qualifies the type names in a type expression of package path, following aliases. An
// internal package is the same in any domain.
func (m module) resolve(path, expression string) string {
	qualified := typeName.ReplaceAllStringFunc(expression, func(name string) string {
		dots := name[:len(name)-len(strings.TrimLeft(name, "."))]
		parts := typeName.FindStringSubmatch(name[len(dots):])
		if parts[1] == "" {
			parts[1] = path
		}
		if declared := m.declaration(parts[1], parts[2]); declared != nil {
			return dots + declared.Pkg().Path() + "." + declared.Name()
		}
		return dots + parts[1] + "." + parts[2]
	})
	return domain.ReplaceAllString(qualified, "/internal/")
}

// declaration returns the defined type that an exported name stands for, or nil if there is none.
func (m module) declaration(path, name string) *types.TypeName {
	if m[path] == nil {
		return nil
	}
	object, ok := m[path].Scope().Lookup(name).(*types.TypeName)
	if !ok || !object.Exported() {
		return nil
	}
	if named, ok := types.Unalias(object.Type()).(*types.Named); ok && named.Obj().Pkg() != nil {
		return named.Obj()
	}
	return nil
}
