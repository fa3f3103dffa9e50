// Package edits makes one change at a time to a correct deployment, and checks that exactly one
// rule reports it, on the changed line. The deployments are in deployments/, and each rule group
// has a table of edits.
package edits

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/rules/lossfacts"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/verdict"
)

// edit is one change that a rule must report.
type edit struct {
	// rule is the only rule that may report it.
	rule string
	// deployment is the file in deployments/, without its extension.
	deployment string
	// old occurs once in the file, and is replaced with new.
	old, new string
	// at occurs once in the edited file, on the finding's line. Empty means the first changed line.
	at string
	// fixed is the result of check --fix, if that differs from old.
	fixed string
	// without is the kind and name of an object to remove instead. The check then runs with
	// --complete.
	without string
}

// flags are extra CLI flags for the edited deployment.
func (e *edit) flags() []string {
	if e.without != "" {
		return []string{"--as-written", "--complete"}
	}
	return []string{"--as-written"}
}

// edits maps rule groups to their edits.
var edits = slices.Concat(aclEdits, ambientEdits, identityEdits, meshEdits, quorumEdits, resourceEdits, securityEdits, versionEdits)

// deployments lists the deployments.
func deployments(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("deployments/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no deployments: %v", err)
	}
	return files
}

// check runs sluice check on a manifest and returns the findings.
func check(t *testing.T, manifest []byte, flags ...string) []verdict.Finding {
	t.Helper()
	file := filepath.Join(t.TempDir(), "manifest.yaml")
	if err := os.WriteFile(file, manifest, 0o644); err != nil {
		t.Fatal(err)
	}
	var out, failed bytes.Buffer
	arguments := append([]string{"check", "-o", "json", "--fail-on", "never", "--settings", "settings.yaml", file}, flags...)
	if code := cli.Run(t.Context(), arguments, strings.NewReader(""), &out, &failed); code != 0 || failed.Len() > 0 {
		t.Fatalf("exit code %d: %s", code, failed.String())
	}
	var said struct {
		Findings []verdict.Finding `json:"findings"`
	}
	if err := json.Unmarshal(out.Bytes(), &said); err != nil {
		t.Fatal(err)
	}
	return said.Findings
}

func TestCorrectDeploymentsHaveNoFindings(t *testing.T) {
	for _, file := range deployments(t) {
		manifest, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for name, flags := range map[string][]string{"admitted": nil, "as written": {"--as-written"}, "complete": {"--complete"}} {
			t.Run(filepath.Base(file)+" "+name, func(t *testing.T) {
				for _, finding := range check(t, manifest, flags...) {
					t.Errorf("%d: %s [%s]", finding.Line, finding.Message, finding.Rule)
				}
			})
		}
	}
}

func TestEachEditTriggersOneRule(t *testing.T) {
	for _, e := range edits {
		t.Run(e.rule+" "+e.deployment, func(t *testing.T) {
			manifest, err := os.ReadFile(filepath.Join("deployments", e.deployment+".yaml"))
			if err != nil {
				t.Fatal(err)
			}
			edited, line := e.apply(t, string(manifest))
			findings := check(t, []byte(edited), e.flags()...)
			there := false
			for _, finding := range findings {
				there = there || finding.Line == line
				if finding.Rule != e.rule {
					t.Errorf("%d: %s [%s]", finding.Line, finding.Message, finding.Rule)
				}
			}
			if !there {
				t.Errorf("nothing is found in line %d, but %s", line, where(findings))
			}
		})
	}
}

// TestFixesRestoreTheDeployment runs check --fix on each edited deployment. A file without an
// applicable fix must stay unchanged.
func TestFixesRestoreTheDeployment(t *testing.T) {
	restored := map[string]bool{}
	for _, e := range edits {
		t.Run(e.rule+" "+e.deployment, func(t *testing.T) {
			manifest, err := os.ReadFile(filepath.Join("deployments", e.deployment+".yaml"))
			if err != nil {
				t.Fatal(err)
			}
			edited, _ := e.apply(t, string(manifest))
			wanted := edited
			if slices.ContainsFunc(check(t, []byte(edited), e.flags()...), isFixed) {
				wanted = string(manifest)
				restored[e.rule] = restored[e.rule] || e.fixed == ""
				if e.fixed != "" {
					wanted = strings.Replace(wanted, e.old, e.fixed, 1)
				}
				if !slices.ContainsFunc(check(t, []byte(edited), e.flags()[1:]...), isFixed) {
					t.Error("a mutator does what the fix does")
				}
			}
			file := filepath.Join(t.TempDir(), "manifest.yaml")
			if err := os.WriteFile(file, []byte(edited), 0o644); err != nil {
				t.Fatal(err)
			}
			var out, failed bytes.Buffer
			cli.Run(t.Context(), append([]string{"check", "--fix", file}, e.flags()...), strings.NewReader(""), &out, &failed)
			fixed, err := os.ReadFile(file)
			fixed = runningUnknown.ReplaceAll(fixed, nil)
			if err != nil || string(fixed) != wanted {
				t.Errorf("--fix made another file than it should, %v:\n%s%s", err, difference(wanted, string(fixed)), failed.String())
			}
		})
	}
	for _, rule := range policies.Rules() {
		if rule.Mechanical && !restored[rule.ID] {
			t.Errorf("no edit shows that the fix of %s restores the file", rule.ID)
		}
	}
}

// runningUnknown matches the comment that a fix adds without a context export, which the deployments lack.
var runningUnknown = regexp.MustCompile(`# Warning: servers that already run .*\n`)

func isFixed(finding verdict.Finding) bool { return finding.Fix != nil && finding.Fix.Refused == "" }

// difference shows the first line in which two texts differ.
func difference(wanted, got string) string {
	a, b := strings.Split(wanted, "\n"), strings.Split(got, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("line %d is %q, want %q\n", i+1, b[i], a[i])
		}
	}
	return fmt.Sprintf("%d lines, want %d\n", len(b), len(a))
}

// apply makes the edit, and returns the line on which the finding is expected.
func (e *edit) apply(t *testing.T, manifest string) (edited string, line int) {
	t.Helper()
	if e.without != "" {
		e.old = documentOf(t, manifest, e.without)
	}
	if count := strings.Count(manifest, e.old); count != 1 {
		t.Fatalf("the deployment has %q %d times, not once", e.old, count)
	}
	edited = strings.Replace(manifest, e.old, e.new, 1)
	if e.at == "" {
		before, after := strings.Split(manifest, "\n"), strings.Split(edited, "\n")
		for line < len(after) && before[line] == after[line] {
			line++
		}
		return edited, line + 1
	}
	if count := strings.Count(edited, e.at); count != 1 {
		t.Fatalf("the edited deployment has %q %d times, not once", e.at, count)
	}
	above, _, _ := strings.Cut(edited, e.at)
	return edited, strings.Count(above, "\n") + 1
}

// documentOf returns an object's document, including the separator before it.
func documentOf(t *testing.T, manifest, object string) string {
	t.Helper()
	kind, name, _ := strings.Cut(object, " ")
	for _, one := range strings.Split(manifest, "\n---\n")[1:] {
		if strings.Contains("\n"+one, "\nkind: "+kind+"\nmetadata:\n  name: "+name+"\n") {
			return "---\n" + strings.TrimSuffix(one, "\n") + "\n"
		}
	}
	t.Fatalf("the deployment has no %s", object)
	return ""
}

// where formats findings with their locations.
func where(findings []verdict.Finding) string {
	var all []string
	for _, finding := range findings {
		all = append(all, fmt.Sprintf("%s in line %d", finding.Rule, finding.Line))
	}
	return strings.Join(all, ", ")
}

var export = flag.String("export", "", "write the edits as JSON to this file, for test/apiserver")

func TestEachEditChangesItsDeployment(t *testing.T) {
	var all []map[string]string
	for _, e := range edits {
		manifest, err := os.ReadFile(filepath.Join("deployments", e.deployment+".yaml"))
		if err != nil {
			t.Fatal(err)
		}
		edited, _ := e.apply(t, string(manifest))
		if all = append(all, map[string]string{"name": e.rule + " " + e.deployment, "before": string(manifest), "after": edited}); edited == string(manifest) {
			t.Errorf("the edit of %s for %s changes nothing", e.deployment, e.rule)
		}
	}
	text, err := json.Marshal(all)
	if err == nil && *export != "" {
		err = os.WriteFile(*export, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestEachRuleHasAnEdit(t *testing.T) {
	for _, rule := range policies.Rules() {
		if rule.ID == lossfacts.Rule {
			continue // it compares two states of a cluster, so no manifest triggers it
		}
		if !slices.ContainsFunc(edits, func(e edit) bool { return e.rule == rule.ID }) {
			t.Errorf("no edit makes %s find something", rule.ID)
		}
	}
}
