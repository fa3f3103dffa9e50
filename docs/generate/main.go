// Command generate writes the reference pages in docs/: reason codes, rules, facts, distributions,
// chart values, commands and the RBAC table. Run it with make generate. Its test fails if a page is
// out of date.
package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: generate DIRECTORY")
		os.Exit(2)
	}
	if err := write(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

// pages maps slash-separated paths relative to docs/ to their content.
type pages map[string][]byte

// ownedDirectories contain only generated pages.
var ownedDirectories = []string{"cli", "reasons", "rules"}

// all returns the generated pages. It reads the partly generated ones from directory.
func all(directory string) (pages, error) {
	p := pages{}
	p.addReasons()
	p.addRules()
	p.addFacts()
	p.addDistributions()
	if err := p.addValues(); err != nil {
		return nil, err
	}
	for section, roles := range map[string][]string{"rbac": {"sluice", "sluice-mesh", "sluice-identity"}, "rbac-sync": {"sluice-rbac-sync"}, "rbac-reviewer": {"sluice-reviewer"}} {
		table, err := rbacTable(roles...)
		if err == nil {
			err = p.addSection(directory, "threat-model.md", section, table)
		}
		if err != nil {
			return nil, err
		}
	}
	return p, p.addCommands()
}

// addSection adds a hand-written page, with the section between its markers replaced by content.
func (p pages) addSection(directory, name, section string, content []byte) error {
	page, updated := p[name]
	if !updated {
		var err error
		if page, err = os.ReadFile(filepath.Join(directory, name)); err != nil {
			return err
		}
	}
	start, end := []byte("<!-- generated: "+section+" -->\n"), []byte("<!-- end -->\n")
	before, rest, _ := bytes.Cut(page, start)
	_, after, found := bytes.Cut(rest, end)
	if !found {
		return fmt.Errorf("%s has no section between %q and %q", name, start, end)
	}
	p[name] = slices.Concat(before, start, content, end, after)
	return nil
}

// write updates the generated pages in directory, and removes obsolete ones.
func write(directory string) error {
	generated, err := all(directory)
	if err != nil {
		return err
	}
	for _, owned := range ownedDirectories {
		if err := os.RemoveAll(filepath.Join(directory, owned)); err != nil {
			return err
		}
	}
	for name, content := range generated {
		file := filepath.Join(directory, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
