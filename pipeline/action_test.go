package pipeline_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// early is a broker whose proxy starts after it and exits before it.
const early = `apiVersion: v1
kind: Pod
metadata:
  name: kafka
  namespace: kafka
  annotations: {sidecar.istio.io/nativeSidecar: "false", sluice.dev/mode: "off"}
spec:
  containers:
  - name: kafka
    image: bitnami/kafka:3.9.0
    env: [{name: KAFKA_CFG_PROCESS_ROLES, value: broker}]
`

func actionsOf(t *testing.T, manifest, config string) verdict.Verdict {
	t.Helper()
	s, err := settings.Parse([]byte(config), "s", pipeline.Names())
	if err != nil {
		t.Fatal(err)
	}
	return review(t, s, objects(t, "pod.yaml", []byte(manifest))[0]).Verdict
}

func TestFindingActions(t *testing.T) {
	owner := func(controller bool) string {
		return fmt.Sprintf("  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: kafka, uid: \"1\", controller: %v}]\nspec:", controller)
	}
	for _, test := range []struct {
		name, spec, settings string
		action, requested    verdict.Action
	}{
		{"by default", "spec:", "", verdict.ActionWarn, verdict.ActionWarn},
		{"where the rule is denied", "spec:", "actions: {rules: {mesh/proxy-exits-before-broker: deny}}", verdict.ActionDeny, verdict.ActionDeny},
		{"where the group is denied", "spec:", "actions: {rules: {mesh: deny}}", verdict.ActionDeny, verdict.ActionDeny},
		{"where the namespace audits", "spec:", "actions: {default: deny, namespaces: {kafka: {default: audit}}}", verdict.ActionAudit, verdict.ActionAudit},
		{"in another namespace", "spec:", "actions: {default: deny, namespaces: {other: {default: audit}}}", verdict.ActionDeny, verdict.ActionDeny},
		{"in a pod that a controller made", owner(true), "", verdict.ActionAudit, verdict.ActionWarn},
		{"in a pod that a controller made, where it is denied", owner(true), "actions: {default: deny}", verdict.ActionAudit, verdict.ActionDeny},
		{"in a pod that is owned, but not controlled", owner(false), "actions: {default: deny}", verdict.ActionDeny, verdict.ActionDeny},
		{"in a pod that is being deleted", "  deletionTimestamp: \"2026-01-01T00:00:00Z\"\nspec:", "actions: {default: deny}", verdict.ActionAudit, verdict.ActionDeny},
	} {
		t.Run(test.name, func(t *testing.T) {
			outcome := actionsOf(t, strings.Replace(early, "spec:", test.spec, 1), test.settings)
			at := slices.IndexFunc(outcome.Findings, func(f verdict.Finding) bool { return f.Rule == "mesh/proxy-exits-before-broker" })
			if at < 0 {
				t.Fatalf("found %+v", outcome.Findings)
			}
			if found := outcome.Findings[at]; found.Action != test.action || found.Asked != test.requested {
				t.Errorf("action %s, configured %s; want %s, configured %s", found.Action, found.Asked, test.action, test.requested)
			}
			if found := outcome.Findings[at]; (found.NotDenied != "") != (test.requested == verdict.ActionDeny && test.action != verdict.ActionDeny) {
				t.Errorf("not denied: %q", found.NotDenied)
			}
			for _, found := range outcome.Findings {
				if found.Severity == verdict.Info && found.Action.AtLeast(verdict.ActionWarn) {
					t.Errorf("%s is info, and gets %s", found.Rule, found.Action)
				}
			}
		})
	}
}

func TestWhichFindingsADenyAppliesTo(t *testing.T) {
	const (
		info     = "mesh/app-before-proxy"
		released = "identity/plug-in-missing"
		outage   = "mesh/proxy-image-not-replaced"
		risk     = "versions/quota-callback-fault"
	)
	callback := strings.NewReplacer("bitnami/kafka:3.9.0", "apache/kafka:4.2.0", "{name: KAFKA_CFG_PROCESS_ROLES, value: broker}",
		"{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_CLIENT_QUOTA_CALLBACK_CLASS, value: dev.sluice.kafka.MeshQuotaCallback}").Replace(early)
	manifests := map[string]string{
		info:     strings.Replace(early, `sidecar.istio.io/nativeSidecar: "false", `, "", 1),
		outage:   strings.Replace(early, `nativeSidecar: "false"`, `inject: "false"`, 1) + "  - {name: istio-proxy, image: auto}\n",
		released: callback, risk: callback,
	}
	for _, test := range []struct {
		rule, actions string
		want          verdict.Action
		notDenied     string
		failsCheck    bool
	}{
		{info, "{rules: {RULE: deny}}", verdict.ActionDeny, "", true},
		{info, "{namespaces: {kafka: {rules: {RULE: deny}}}}", verdict.ActionDeny, "", true},
		{info, "{rules: {RULE: deny}, namespaces: {kafka: {default: deny}}}", verdict.ActionDeny, "", true},
		{info, "{rules: {RULE: deny}, namespaces: {kafka: {default: warn}}}", verdict.ActionAudit, "", false},
		{info, "{rules: {RULE: warn}}", verdict.ActionAudit, "", false},
		{info, "{rules: {mesh: deny}}", verdict.ActionAudit, "actions.rules.mesh: deny does not apply to an info", false},
		{released, "{default: deny, denyUpTo: '0.0'}", verdict.ActionWarn, `set actions.denyUpTo to "0.1"`, true},
		{released, "{default: deny}", verdict.ActionDeny, "", true},
		{outage, "{}", verdict.ActionWarn, "", true},
		{outage, "{default: deny}", verdict.ActionWarn, "added in Sluice 0.2", true},
		{outage, "{rules: {mesh: deny}, denyUpTo: '0.1'}", verdict.ActionWarn, "added in Sluice 0.2", true},
		{outage, "{namespaces: {kafka: {default: deny}}}", verdict.ActionWarn, "actions.namespaces.kafka.default", true},
		{outage, "{rules: {RULE: deny}}", verdict.ActionDeny, "", true},
		{outage, "{default: deny, denyUpTo: '0.10'}", verdict.ActionDeny, "", true},
		{risk, "{}", verdict.ActionWarn, "", true},
		{risk, "{default: deny}", verdict.ActionWarn, "added in Sluice 0.2", true},
		{risk, "{rules: {RULE: deny}, namespaces: {kafka: {default: deny}}}", verdict.ActionDeny, "", true},
		{risk, "{default: deny, denyUpTo: '0.2'}", verdict.ActionDeny, "", true},
	} {
		t.Run(test.rule+" "+test.actions, func(t *testing.T) {
			findings := actionsOf(t, manifests[test.rule], "actions: "+strings.ReplaceAll(test.actions, "RULE", test.rule)).Findings
			at := slices.IndexFunc(findings, func(f verdict.Finding) bool { return f.Rule == test.rule })
			if at < 0 {
				t.Fatalf("found %+v", findings)
			}
			found := findings[at]
			if found.Action != test.want || found.Counts(verdict.Warning) != test.failsCheck ||
				!strings.Contains(found.NotDenied, test.notDenied) || (found.NotDenied == "") != (test.notDenied == "") {
				t.Errorf("%s with action %s, fails check: %v, not denied: %q", found.Severity, found.Action, found.Counts(verdict.Warning), found.NotDenied)
			}
		})
	}
}

func TestDisabledRuleLeavesSkip(t *testing.T) {
	outcome := actionsOf(t, early, "actions: {namespaces: {kafka: {rules: {mesh/proxy-exits-before-broker: off}}}}")
	for _, finding := range outcome.Findings {
		if finding.Rule == "mesh/proxy-exits-before-broker" {
			t.Errorf("found %+v", finding)
		}
	}
	at := slices.IndexFunc(outcome.Skips, func(s verdict.Skip) bool { return s.Reason == verdict.RuleOff })
	if at < 0 {
		t.Fatalf("skipped %+v", outcome.Skips)
	}
	if want := "mesh/proxy-exits-before-broker would have reported a finding, but the settings turn it off with actions.namespaces.kafka.rules.mesh/proxy-exits-before-broker: off"; outcome.Skips[at].Message != want {
		t.Errorf("message = %q", outcome.Skips[at].Message)
	}
	if len(outcome.Findings) == 0 {
		t.Error("the findings of other rules are missing")
	}
}
