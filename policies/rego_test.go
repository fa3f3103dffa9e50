package policies

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/open-policy-agent/opa/v1/ast"
	"github.com/open-policy-agent/opa/v1/format"
	"github.com/open-policy-agent/opa/v1/rego"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
)

// TestRegoTests runs the rules' Rego tests and requires full line coverage.
func TestRegoTests(t *testing.T) {
	report, err := Test(t.Context(), "rules")
	if err != nil {
		t.Fatal(err)
	}
	if report.Passed == 0 {
		t.Error("no test ran")
	}
	for _, failed := range report.Failed {
		t.Errorf("%s: %s", failed.At, failed.Said)
	}
	for _, line := range report.Uncovered {
		t.Errorf("%s: line is not covered by a test", line)
	}
}

func TestRegoIsFormatted(t *testing.T) {
	for _, pattern := range []string{"rules/*.rego", "rules/*/*.rego"} {
		names, err := filepath.Glob(pattern)
		if err != nil || len(names) == 0 {
			t.Fatalf("%s: %d files, %v", pattern, len(names), err)
		}
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			formatted, err := format.SourceWithOpts(name, text, format.Opts{RegoVersion: ast.RegoV1})
			if err != nil {
				t.Error(err)
			} else if !bytes.Equal(text, formatted) {
				t.Errorf("%s: run opa fmt; it would be\n%s", name, formatted)
			}
		}
	}
}

// TestCleanFactsMatchTables keeps clean_test.rego in sync with the fact tables, because a
// comparison with a missing fact is never true.
func TestCleanFactsMatchTables(t *testing.T) {
	results, err := rego.New(rego.Query("data.sluice.clean"), rego.Load([]string{"rules"}, nil)).Eval(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	seen := map[*facts.Class]bool{}
	for name, values := range results[0].Expressions[0].Value.(map[string]any) {
		clean := values.(map[string]any)
		subject, _ := clean["subject"].(string)
		class := classOf(facts.Subject(subject))
		if class == nil {
			continue // a fragment that other subjects include
		}
		seen[class] = true
		for _, definition := range class.Definitions() {
			value, ok := clean[definition.Name]
			if !ok {
				t.Errorf("%s: the fact %s is missing", name, definition.Name)
			} else if kind := factstest.KindOf(value); kind != definition.Kind {
				t.Errorf("%s: the fact %s is a %s, not a %s", name, definition.Name, kind, definition.Kind)
			}
			delete(clean, definition.Name)
		}
		for fact := range clean {
			t.Errorf("%s: unknown fact %s", name, fact)
		}
	}
	for i := range classes {
		if class := &classes[i]; !seen[class] {
			t.Errorf("no clean facts for %s", class.Subjects)
		}
	}
}
