package workload_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/ext"
	"pgregory.net/rapid"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/workload"
)

// containerProgram compiles an expression over a container.
func containerProgram(t testing.TB, expression string) cel.Program {
	t.Helper()
	env, err := cel.NewEnv(cel.Variable("container", cel.DynType), cel.OptionalTypes(), ext.Strings())
	if err != nil {
		t.Fatal(err)
	}
	ast, issues := env.Compile(expression)
	if issues.Err() != nil {
		t.Fatal(issues.Err())
	}
	program, err := env.Program(ast, cel.EvalOptions(cel.OptTrackCost), cel.CostLimit(perCallLimit))
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// evaluate returns the result of an expression for a container.
func evaluate(t reporter, program cel.Program, container *document.Node) string {
	t.Helper()
	var object map[string]any
	if err := json.Unmarshal(container.AppendJSON(nil), &object); err != nil {
		t.Fatal(err)
	}
	for key, value := range object {
		if list, ok := value.([]any); ok && len(list) == 0 {
			delete(object, key) // as the API server does
		}
	}
	result, _, err := program.Eval(map[string]any{"container": object})
	if err != nil {
		t.Fatalf("%v\n%s", err, container.AppendJSON(nil))
	}
	return result.Value().(string)
}

// A policy acts on whatever it recognizes, so it must not recognize more than Recognise does.
func TestPolicyRecognizesASubsetOfContainers(t *testing.T) {
	byImage, byProgram := containerProgram(t, catalogue.RowExpression()), containerProgram(t, catalogue.StartedExpression())
	rows, products := map[string]int{}, map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		root := drawPod(t)
		processes := []*workload.Process{}
		if found := recognize(root); found != nil {
			processes = found.Processes
		}
		for _, container := range root.At("spec", "containers").Items() {
			row, product := evaluate(t, byImage, container), evaluate(t, byProgram, container)
			rows[row]++
			products[product]++
			if row != "" && !slices.ContainsFunc(processes, func(p *workload.Process) bool {
				return p.Container == container && p.Distribution.Name == row && p.Reading != workload.Bypassed && p.Reading != workload.Unclear
			}) {
				t.Fatalf("the policy recognizes it as %s:\n%s", row, container.AppendJSON(nil))
			}
			if product != "" && !slices.ContainsFunc(processes, func(p *workload.Process) bool {
				return p.Container == container && string(p.Distribution.Product) == product
			}) {
				t.Fatalf("the policy recognizes it as %s:\n%s", product, container.AppendJSON(nil))
			}
		}
	})
	if len(rows) < 5 || len(products) < 3 {
		t.Errorf("only %v and %v were drawn: the test proves nothing", rows, products)
	}
}
