package policies

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/open-policy-agent/opa/v1/ast"
)

var update = flag.Bool("update", false, "regenerate index.json")

// index.json must match the rule files.
func TestTheIndexIsUpToDate(t *testing.T) {
	read, _, err := readRuleSet(ruleFiles)
	if err != nil {
		t.Fatal(err)
	}
	var entries []entry
	for i, rule := range read.rules {
		entries = append(entries, entry{rule, rule.Title, rule.Description, rule.Mechanical, read.outlines[i]})
	}
	var want bytes.Buffer
	encoder := json.NewEncoder(&want)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	if err := encoder.Encode(entries); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile("index.json", want.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(index, want.Bytes()) {
		t.Error("index.json is stale: run make generate")
	}
}

// readRuleSet parses rules/GROUP/NAME.rego, skipping test files.
func readRuleSet(files fs.FS) (*ruleSet, []*ast.Module, error) {
	names, err := fs.Glob(files, "rules/*/*.rego")
	if err != nil {
		return nil, nil, err
	}
	read := &ruleSet{}
	var modules []*ast.Module
	for _, name := range names {
		if strings.HasSuffix(name, "_test.rego") {
			continue
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, nil, err
		}
		rule, module, err := readRule(name, text)
		if err != nil {
			return nil, nil, fmt.Errorf("rule %s: %w", name, err)
		}
		read.add(rule, outlineOf(module), func() (*program, error) { return compile(module, compileOptions{}) })
		modules = append(modules, module)
	}
	return read, modules, nil
}

func readRule(name string, text []byte) (Rule, *ast.Module, error) {
	options := ast.ParserOptions{RegoVersion: ast.RegoV1, ProcessAnnotation: true}
	module, err := ast.ParseModuleWithOpts(name, string(text), options)
	if err != nil {
		return Rule{}, nil, err
	}
	rule, err := ruleOf(module)
	return rule, module, err
}
