package policies

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/rules/rulelint"
)

// aclRule returns a rule file with the given head and condition.
func aclRule(id, head, condition string) string {
	return fmt.Sprintf("package team\n\n# METADATA\n# custom: {rule: team/%s, subjects: [acl]}\n"+
		"%s contains {\"rule\": \"team/%[1]s\", \"fact\": \"principal\", \"message\": \"no\"} if {\n\t%[3]s\n}\n", id, head, condition)
}

func expectWarning(t *testing.T, files map[string]string, want string) {
	t.Helper()
	b, err := Load(directoryOf(t, files))
	if err != nil {
		t.Fatal(err)
	}
	warnings := rulelint.Warnings(b)
	if want == "" && len(warnings) > 0 || want != "" && (len(warnings) != 1 || !strings.Contains(warnings[0].Error(), want)) {
		t.Errorf("got %q, want %q", errors.Join(warnings...), want)
	}
}

func TestImpossibleValuesAreWarnings(t *testing.T) {
	for condition, want := range map[string]string{
		`input.permission == "Allow"`:               `a.rego:6: the fact permission can never be "Allow"; valid values are ["allow" "deny"]`,
		`"Allow" != input.permission`:               `can never be "Allow"`,
		`not input["permission"] = "Allow"`:         `can never be "Allow"`,
		`input.permission in {"allow", "grant"}`:    `can never be "grant"`,
		`input.permission in ["grant"]`:             `can never be "grant"`,
		`[input.permission == "grant"] == [true]`:   `can never be "grant"`,
		`input.account_exists == true`:              `can never be true; valid values are ["yes" "no" "unknown"]`,
		`input.written_twice == "true"`:             `is a boolean, and can never be "true"`,
		`input.principal == null`:                   `is a string, and can never be null`,
		`"User" in input.principal`:                 `nothing is ever in it`,
		`input.principal == "Topic"`:                "",
		`input.permission in {"allow", input.host}`: "",
		`input.object.kind == 1`:                    "",
	} {
		t.Run(condition, func(t *testing.T) {
			expectWarning(t, map[string]string{"a.rego": aclRule("a", "findings", condition)}, want)
		})
	}
}

func TestAWorkingRuleLoadsAlongsideOneThatCannotReport(t *testing.T) {
	for name, test := range map[string]struct{ condition, other, want string }{
		"deny with metadata":       {"true", aclRule("b", "deny", "true"), "b.rego:5: Sluice never evaluates a rule named deny; write findings contains"},
		"warn without metadata":    {"true", "package main\n\nwarn_old contains \"x\" if input.host == \"*\"\n", "a rule named warn_old"},
		"misspelled findings":      {"true", aclRule("b", "finding", "true"), "has no findings"},
		"the value deny":           {`input.permission == "deny"`, aclRule("b", "deny", "true"), "a rule named deny"},
		"a value in a library":     {"true", "package lib\n\nwide if input.scope == \"every\"\n", `can never be "every"`},
		"deny as a helper":         {"count(deny) > 0", "package team\n\ndeny contains \"x\" if input.host == \"*\"\n", ""},
		"deny in a library":        {"count(data.main.deny) > 0", "package main\n\ndeny contains \"x\" if input.host == \"*\"\n", ""},
		"an adapter for conftest":  {"true", "package main\n\ndeny contains f.message if some f in data.team.findings\n", ""},
		"another subject's values": {"true", "package lib\n\nserver if input.subject == \"broker\"\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			expectWarning(t, map[string]string{"a.rego": aclRule("a", "findings", test.condition), "b.rego": test.other}, test.want)
		})
	}
}

func TestABundleWithOnlyConftestRulesIsAnError(t *testing.T) {
	for _, text := range []string{
		aclRule("a", "violation", "true"),
		"package main\n\ndeny contains \"x\" if input.kind == \"Pod\"\n",
		"package main\n\ndeny[msg] {\n\tmsg := \"x\"\n}\n",
	} {
		if _, err := Load(directoryOf(t, map[string]string{"a.rego": text})); err == nil || !strings.Contains(err.Error(), "write findings contains") {
			t.Errorf("%s: got %v", text, err)
		}
	}
}

func TestAFailedTestShowsWhatItPrinted(t *testing.T) {
	report, err := Test(t.Context(), directoryOf(t, map[string]string{
		"a.rego":      aclRule("a", "findings", `print("host is", input.host); input.scope == "every"`),
		"a_test.rego": "package team\n\ntest_a if count(findings) == 1 with input as data.sluice.clean.acl\n",
	}))
	if err != nil || len(report.Failed) != 1 || !strings.HasSuffix(report.Failed[0].Said, "\n  host is *") || len(rulelint.Warnings(report)) != 1 {
		t.Errorf("got %+v, %v", report, err)
	}
}
