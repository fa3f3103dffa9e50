package policies

import (
	"context"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/open-policy-agent/opa/v1/ast"
	"github.com/open-policy-agent/opa/v1/cover"
	"github.com/open-policy-agent/opa/v1/storage"
	"github.com/open-policy-agent/opa/v1/storage/inmem"
	"github.com/open-policy-agent/opa/v1/tester"
)

// cleanFacts holds facts that trigger no rule. Rego tests use them as a starting point.
//
//go:embed rules/clean_test.rego
var cleanFacts embed.FS

// TestReport is the result of running Rego tests.
type TestReport struct {
	// Passed is the number of tests that passed.
	Passed int `json:"passed"`
	// Failed lists the tests that failed.
	Failed []FailedTest `json:"failed"`
	// Coverage is the percentage of rule lines that the tests cover.
	Coverage float64 `json:"coverage"`
	// Uncovered lists the remaining lines, such as "host-port.rego:12".
	Uncovered []string `json:"uncovered"`

	notes
}

// FailedTest is the name, location and output of a failed Rego test.
type FailedTest struct {
	Name string `json:"name"`
	At   string `json:"at"`
	Said string `json:"said"`
}

// TestOwn runs the Rego tests of the built-in rules.
func TestOwn(ctx context.Context) (*TestReport, error) {
	modules := make(map[string]*ast.Module)
	names, err := fs.Glob(ruleFiles, "rules/*/*.rego")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if err := addModule(modules, ruleFiles, name); err != nil {
			return nil, err
		}
	}
	return test(ctx, modules, nil)
}

// Test runs the Rego tests (rules named test_*) in a directory or bundle. Like the built-in tests,
// they can import data.sluice.clean.
func Test(ctx context.Context, path string) (*TestReport, error) {
	files, err := readFiles(path, func(string) bool { return false })
	if err != nil {
		return nil, err
	}
	modules := make(map[string]*ast.Module)
	for i := range files.Modules {
		modules[files.Modules[i].Parsed.Package.Location.File] = files.Modules[i].Parsed
	}
	warnings := notesOn(modulesOf(files))
	report, err := test(ctx, modules, files.Data)
	if err != nil {
		return nil, err
	}
	report.notes = warnings
	return report, nil
}

func addModule(modules map[string]*ast.Module, files fs.FS, name string) error {
	text, err := fs.ReadFile(files, name)
	if err != nil {
		return err
	}
	modules[name], err = ast.ParseModuleWithOpts(name, string(text), ast.ParserOptions{RegoVersion: ast.RegoV1})
	return err
}

func test(ctx context.Context, modules map[string]*ast.Module, data map[string]any) (*TestReport, error) {
	clean := ast.MustParseRef("data.sluice.clean")
	if !slices.ContainsFunc(slices.Collect(maps.Values(modules)), func(m *ast.Module) bool { return m.Package.Path.Equal(clean) }) {
		if err := addModule(modules, cleanFacts, "rules/clean_test.rego"); err != nil {
			return nil, err
		}
	}
	if data == nil {
		data = map[string]any{}
	}
	store, coverage, report := inmem.NewFromObject(data), cover.New(), &TestReport{Failed: []FailedTest{}, Uncovered: []string{}}
	err := storage.Txn(ctx, store, storage.TransactionParams{Write: true}, func(txn storage.Transaction) error {
		results, err := tester.NewRunner().
			SetCompiler(ast.NewCompiler().WithStrict(true).WithEnablePrintStatements(true)).CapturePrintOutput(true).SetStore(store).SetModules(modules).
			SetCoverageQueryTracer(coverage).RaiseBuiltinErrors(true).RunTests(ctx, txn)
		if err != nil {
			return err
		}
		for result := range results {
			if result.Pass() {
				report.Passed++
				continue
			}
			report.Failed = append(report.Failed, FailedTest{result.Name, result.Location.String(), outputOf(result)})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	report.cover(modules, coverage)
	return report, nil
}

// outputOf returns a test's outcome, followed by what it printed.
func outputOf(result *tester.Result) string {
	lines := []string{strings.TrimSpace(result.String())}
	for line := range strings.Lines(string(result.Output)) {
		lines = append(lines, "  "+strings.TrimSuffix(line, "\n"))
	}
	return strings.Join(lines, "\n")
}

// cover adds the coverage of the non-test modules to the report.
func (r *TestReport) cover(modules map[string]*ast.Module, coverage *cover.Cover) {
	reached := coverage.Report(modules)
	covered, all := 0, 0
	for name := range modules {
		if isTestFile(name) {
			continue
		}
		file := reached.Files[name]
		if file == nil {
			continue // the module has no coverable lines
		}
		covered, all = covered+file.CoveredLines, all+file.CoveredLines+file.NotCoveredLines
		for _, lines := range file.NotCovered {
			for line := lines.Start.Row; line <= lines.End.Row; line++ {
				r.Uncovered = append(r.Uncovered, fmt.Sprintf("%s:%d", name, line))
			}
		}
	}
	slices.Sort(r.Uncovered)
	if all > 0 {
		r.Coverage = 100 * float64(covered) / float64(all)
	}
}
