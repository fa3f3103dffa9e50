package pipeline_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/verdict"
)

func TestWaivers(t *testing.T) {
	const rule = "mesh/proxy-exits-before-broker"
	holds := "- {rule: " + rule + ", reason: why, expires: 2099-12-31}"
	for _, test := range []struct {
		name, annotation, settings string
		hidden                     bool
		code                       verdict.Code
	}{
		{"valid", holds, "", true, verdict.RuleWaived},
		{"for the container", strings.Replace(holds, "reason", "container: kafka, reason", 1), "", true, verdict.RuleWaived},
		{"for another container", strings.Replace(holds, "reason", "container: sidecar, reason", 1), "", false, ""},
		{"expired", strings.Replace(holds, "2099", "2020", 1), "", false, verdict.WaiverExpired},
		{"without a reason", strings.Replace(holds, "reason: why, ", "", 1), "", false, verdict.WaiverMalformed},
		{"invalid YAML", "[", "", false, verdict.WaiverMalformed},
		{"for another rule", strings.Replace(holds, rule, "mesh/host-port", 1), "", false, ""},
		{"valid after expired", strings.Replace(holds, "2099", "2020", 1) + "\n" + holds, "", true, verdict.RuleWaived},
		{"in the settings", "", "waivers: [{rule: " + rule + ", namespace: kafka, name: kafka, reason: why, expires: 2099-12-31}]", true, verdict.RuleWaived},
		{"in the settings for another namespace", "", "waivers: [{rule: " + rule + ", namespace: other, reason: why, expires: 2099-12-31}]", false, ""},
		{"in the settings for another object", "", "waivers: [{rule: " + rule + ", name: other, reason: why, expires: 2099-12-31}]", false, ""},
		{"in the settings for the controller", "", "waivers: [{rule: " + rule + ", name: set, reason: why, expires: 2099-12-31}]", true, verdict.RuleWaived},
		{"valid for a denied rule", holds, "actions: {default: deny}", true, verdict.RuleWaived},
		{"valid for a rule that is off", holds, "actions: {default: 'off'}", true, verdict.RuleOff},
	} {
		t.Run(test.name, func(t *testing.T) {
			manifest := strings.Replace(early, "spec:", "  ownerReferences: [{kind: StatefulSet, name: set, controller: true}]\nspec:", 1)
			if test.annotation != "" {
				manifest = strings.Replace(manifest, `"off"}`, `"off", sluice.dev/waive: `+quoted(test.annotation)+"}", 1)
			}
			outcome := actionsOf(t, manifest, test.settings)
			if hidden := !slices.ContainsFunc(outcome.Findings, func(f verdict.Finding) bool { return f.Rule == rule }); hidden != test.hidden {
				t.Errorf("hidden is %v: %+v", hidden, outcome.Findings)
			}
			if test.code != "" && !slices.ContainsFunc(outcome.Skips, func(s verdict.Skip) bool { return s.Reason == test.code }) {
				t.Errorf("no %s among %+v", test.code, outcome.Skips)
			}
			if test.code == "" && slices.ContainsFunc(outcome.Skips, func(s verdict.Skip) bool { return strings.HasPrefix(string(s.Reason), "rule/") }) {
				t.Errorf("unexpected skips: %+v", outcome.Skips)
			}
		})
	}
}

// quoted formats text as a single-line YAML scalar.
func quoted(text string) string { return `"` + strings.ReplaceAll(text, "\n", `\n`) + `"` }

func TestUnwaivableRules(t *testing.T) {
	manifest := strings.NewReplacer(
		`sluice.dev/mode: "off"}`, `sluice.dev/waive: "[{rule: identity/anonymous-super-user, reason: why, expires: 2099-12-31}]"}`,
		"env: [", "env: [{name: KAFKA_CFG_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}, {name: KAFKA_CFG_SUPER_USERS, value: 'User:ANONYMOUS'}, ",
	).Replace(early)
	outcome := actionsOf(t, manifest, "")
	if !slices.ContainsFunc(outcome.Findings, func(f verdict.Finding) bool { return f.Rule == "identity/anonymous-super-user" }) {
		t.Errorf("found %+v", outcome.Findings)
	}
	if !slices.ContainsFunc(outcome.Skips, func(s verdict.Skip) bool { return s.Reason == verdict.WaiverRefused }) {
		t.Errorf("skipped %+v", outcome.Skips)
	}
}

// A finding that two containers share, such as a proxy that exits early, belongs to neither.
func TestContainerWaiverIgnoresSharedFindings(t *testing.T) {
	const rule = "mesh/proxy-exits-before-broker"
	second := strings.Replace(early, "  - name: kafka\n", "  - name: second\n    image: bitnami/kafka:3.9.0\n  - name: kafka\n", 1)
	for container, hidden := range map[string]bool{", container: kafka": false, "": true} {
		waiver := `, sluice.dev/waive: "[{rule: ` + rule + container + `, reason: why, expires: 2099-12-31}]"}`
		outcome := actionsOf(t, strings.Replace(second, `"off"}`, `"off"`+waiver, 1), "")
		if got := !slices.ContainsFunc(outcome.Findings, func(f verdict.Finding) bool { return f.Rule == rule }); got != hidden {
			t.Errorf("%q hides it: %v", container, got)
		}
	}
}
