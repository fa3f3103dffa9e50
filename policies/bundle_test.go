package policies

import (
	"archive/tar"
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/verdict"
)

// customRule uses a helper from its package, a library, data and input.object.
const customRule = `package acme

import data.lib

# METADATA
# title: Brokers have an owner
# custom: {rule: acme/owner, severity: error, subjects: [broker]}
findings contains {
	"rule": "acme/owner",
	"path": ["metadata", "labels", "owner"],
	"message": sprintf("%s has no owner among %v", [lib.called(input.object), data.teams]),
	"fix": {"set": data.teams[0]},
} if {
	input.subject == "broker"
	not owned
}
`

func customFiles() map[string]string {
	return map[string]string{
		"rules/owner.rego":      customRule,
		"rules/helper.rego":     "package acme\n\nowned if input.object.metadata.labels.owner in data.teams\n",
		"lib.rego":              "package lib\n\ncalled(object) := object.metadata.name\n",
		"data.json":             `{"teams": ["shop", "search"]}`,
		"rules/owner_test.rego": "package acme\n\ntest_owner if count(findings) == 1 with input as {\"subject\": \"broker\", \"object\": {\"metadata\": {\"name\": \"x\"}}} with data.teams as [\"a\"]\n",
		".git/ignored.rego":     "this is no Rego",
	}
}

func directoryOf(t *testing.T, files map[string]string) string {
	t.Helper()
	directory := t.TempDir()
	for name, text := range files {
		path := filepath.Join(directory, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return directory
}

func archiveOf(t *testing.T, files map[string]string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "bundle.tar.gz")
	file, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	packed := gzip.NewWriter(file)
	archive := tar.NewWriter(packed)
	for name, text := range files {
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(text))}); err != nil {
			t.Fatal(err)
		}
		if _, err := archive.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	for _, finish := range []func() error{archive.Close, packed.Close, file.Close} {
		if err := finish(); err != nil {
			t.Fatal(err)
		}
	}
	return path
}

func TestCustomRulesRunWithBuiltInRules(t *testing.T) {
	for name, path := range map[string]string{"a directory": directoryOf(t, customFiles()), "a bundle": archiveOf(t, customFiles())} {
		t.Run(name, func(t *testing.T) {
			loaded, err := Load(path)
			if err != nil {
				t.Fatal(err)
			}
			engine := New()
			engine.Use(loaded)
			findings, err := engine.Judge(t.Context(), broker(t), factstest.Modern)
			if err != nil || len(findings) < 2 || findings[0].Rule != "acme/owner" {
				t.Fatalf("got %+v, %v", findings, err)
			}
			own := findings[0]
			if own.Severity != verdict.Error || !strings.HasSuffix(own.Message, `has no owner among ["shop", "search"]`) || own.Path != "metadata.labels.owner" || own.Repair == nil {
				t.Errorf("got %+v", own)
			}
			if rule, ok := engine.Lookup("acme/owner"); !ok || rule.Title != "Brokers have an owner" {
				t.Errorf("Lookup = %+v, %t", rule, ok)
			}
			engine.Use()
			if _, ok := engine.Lookup("acme/owner"); ok {
				t.Error("the rule is still found after its bundle was removed")
			}
		})
	}
}

func TestLoadRejectsInvalidBundles(t *testing.T) {
	tests := []struct{ name, from, to, mention string }{
		{"invalid Rego", "findings contains {", "findings contains", "rego_parse_error"},
		{"unknown fact", `input.subject == "broker"`, `input.colour == "blue"`, `unknown fact "colour"`},
		{"invalid ID", "rule: acme/owner", "rule: owner", `invalid custom.rule "owner": use the form group/kebab-name`},
		{"built-in ID", "rule: acme/owner", "rule: mesh/host-port", "is a built-in rule"},
		{"no subject", ", subjects: [broker]", "", "custom.subjects is missing"},
		{"an unknown subject", "[broker]", "[registrar]", `"registrar"`},
		{"an unknown severity", "severity: error", "severity: fatal", `unknown severity "fatal"`},
		{"misspelled key", "severity: error", "sevirity: error", "sevirity"},
		{"network access", "not owned", `http.send({"method": "get", "url": "http://example.com"}).status_code == 200`, "http.send"},
		{"undefined helper", "not owned", "not disowned", "disowned"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			files := customFiles()
			files["rules/owner.rego"] = strings.Replace(customRule, test.from, test.to, 1)
			if _, err := Load(directoryOf(t, files)); err == nil || !strings.Contains(err.Error(), test.mention) {
				t.Errorf("got the error %v, which should mention %q", err, test.mention)
			}
		})
	}
	for name, path := range map[string]string{"no rule": directoryOf(t, map[string]string{"a.rego": "package a\n\nb := 1\n"}), "no such": "missing"} {
		if _, err := Load(path); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestCustomTestsCanUseCleanFacts(t *testing.T) {
	files := customFiles()
	files["rules/clean_test.rego"] = "package acme_test\n\nimport data.sluice.clean\nimport data.acme\n\ntest_clean if count(acme.findings) == 2 with input as clean.broker with data.teams as []\n"
	report, err := Test(t.Context(), directoryOf(t, files))
	if err != nil || report.Passed != 1 || len(report.Failed) != 1 || report.Failed[0].Name != "test_clean" || report.Coverage < 50 {
		t.Errorf("got %+v, %v", report, err)
	}
}

func TestRuleOverMemoryLimitIsStoppedAndPaused(t *testing.T) {
	before := maxRuleMemory
	maxRuleMemory = func() uint64 { return 16 << 20 }
	t.Cleanup(func() { maxRuleMemory = before })
	engine := engineOf(t, always, `findings contains {"rule": "ID", "fact": "hold", "message": "found"} if {
	input.subject == "broker"
	count(numbers.range(1, 2000000000)) == 1
}`)
	query, err := engine.queries[facts.Subject(catalogue.Broker)]()
	if err != nil {
		t.Fatal(err)
	}
	greedy := &query.rules[1]
	greedy.limit = time.Hour
	for range 2 {
		findings, err := engine.Judge(t.Context(), broker(t), factstest.Modern)
		if len(findings) != 1 || err == nil || !strings.Contains(err.Error(), "rule mesh/rule-b: evaluation exceeded the memory limit; the rule is skipped for 1m0s") {
			t.Errorf("got %+v, %v", findings, err)
		}
		// The rule is now paused, or this would produce a finding.
		greedy.compile = func() (*program, error) { return query.rules[0].compile() }
	}
	greedy.paused.until.Store(0)
	if findings, err := engine.Judge(t.Context(), broker(t), factstest.Modern); err != nil || len(findings) != 2 {
		t.Errorf("after the pause: got %+v, %v", findings, err)
	}
}
