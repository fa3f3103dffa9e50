package edits

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/open-policy-agent/opa/v1/rego"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/verdict"
)

// TestOPAFindsTheSame evaluates the rule files in plain OPA, on the output of sluice facts.
func TestOPAFindsTheSame(t *testing.T) {
	prepared, err := rego.New(rego.Query("data.main.findings"), rego.Load([]string{"../../policies/rules"}, nil)).PrepareForEval(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(edits); i += 10 {
		e := &edits[i]
		t.Run(e.rule+" "+e.deployment, func(t *testing.T) {
			manifest, err := os.ReadFile(filepath.Join("deployments", e.deployment+".yaml"))
			if err != nil {
				t.Fatal(err)
			}
			edited, _ := e.apply(t, string(manifest))
			var out, failed bytes.Buffer
			if code := cli.Run(t.Context(), append([]string{"facts", "-o", "json", "--settings", "settings.yaml", "-"}, e.flags()...), strings.NewReader(edited), &out, &failed); code != 0 {
				t.Fatalf("exit code %d: %s", code, failed.String())
			}
			var input any
			if err := json.Unmarshal(out.Bytes(), &input); err != nil {
				t.Fatal(err)
			}
			results, err := prepared.Eval(t.Context(), rego.EvalInput(input))
			if err != nil {
				t.Fatal(err)
			}
			text, err := json.Marshal(results[0].Expressions[0].Value)
			if err != nil {
				t.Fatal(err)
			}
			var byOPA []verdict.Finding
			if err := json.Unmarshal(text, &byOPA); err != nil {
				t.Fatal(err)
			}
			said := map[string]bool{}
			for _, finding := range byOPA {
				said[string(finding.Severity)+" "+finding.Message+" "+finding.Rule] = true
			}
			byUs := check(t, []byte(edited), e.flags()...)
			for _, finding := range byUs {
				if !said[string(finding.Severity)+" "+finding.Message+" "+finding.Rule] {
					t.Errorf("OPA does not find: %s [%s]", finding.Message, finding.Rule)
				}
			}
			if len(byUs) == 0 || len(said) > len(byUs) {
				t.Errorf("OPA finds %v, sluice %d", said, len(byUs))
			}
		})
	}
}
