package webhook

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// denying returns settings that patch nothing and deny applications that start before their
// sidecar.
func denying() settings.Settings {
	s := settings.Default()
	s.Mode = settings.Off
	s.Actions.Rules = map[string]verdict.Action{startsEarly: verdict.ActionDeny}
	return s
}

// controlled returns a review of an operator-managed StatefulSet.
func controlled(t *testing.T) request {
	t.Helper()
	return statefulSetReview(t).edited(t, `"metadata":{`, `"metadata":{"ownerReferences": [{"apiVersion": "kafka.example.com/v1", "kind": "Kafka", "name": "k", "uid": "7", "controller": true}], `)
}

func TestOnlyUserSubmittedObjectsAreDenied(t *testing.T) {
	for _, test := range []struct {
		name   string
		review request
		denied bool
		events int
	}{
		{"a pod", orphan(t), true, 0},
		{"a StatefulSet", statefulSetReview(t), true, 0},
		{"a pod of a StatefulSet", owned(t, "2"), false, 1},
		{"a StatefulSet of an operator", controlled(t), false, 1},
		{"a StatefulSet that is scaled", statefulSetReview(t).with("operation", "UPDATE").with("oldObject", statefulSet(t, 1, podReview(t)["object"].(json.RawMessage))), false, 0},
		{"the status of a StatefulSet", statefulSetReview(t).with("operation", "UPDATE").with("subResource", "status"), false, 0},
		{"a pod in kube-system", orphan(t).with("namespace", "kube-system"), false, 0},
		{"a pod in Sluice's namespace", orphan(t).with("namespace", "sluice-system"), false, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			d, recorded := harnessWithEvents(t, denying())
			dry := send(t, d.ValidateHandler(), test.review.with("dryRun", true).String())
			if len(recorded.list) > 0 || testutil.ToFloat64(d.metrics.findings.WithLabelValues(startsEarly, string(verdict.Error))) > 0 {
				t.Errorf("a dry run recorded Events: %q", recorded.list)
			}
			response := send(t, d.ValidateHandler(), test.review.with("dryRun", false).String())
			if a, b := fmt.Sprint(dry), fmt.Sprint(response); a != b {
				t.Errorf("the dry run returned %s, the real request %s", a, b)
			}
			if response.Allowed == test.denied {
				t.Errorf("allowed is %v: %v", response.Allowed, response.Result)
			}
			if len(recorded.list) != test.events {
				t.Errorf("recorded %q", recorded.list)
			}
			for _, warning := range response.Warnings {
				if strings.Contains(warning, startsEarly) {
					t.Errorf("unexpected warning for a denied or controller-created object: %q", warning)
				}
			}
			if test.denied && d.count(ValidatePath, Refused, "false") != 1 {
				t.Error("not counted as denied")
			}
		})
	}
}

func TestDenialNamesRuleLocationAndNextStep(t *testing.T) {
	response := send(t, newHarness(t, denying()).ValidateHandler(), orphan(t).String())
	want := "denied by rules:\n  " + startsEarly + ": zookeeper may start before istio-proxy is ready and have no network " +
		"(metadata.annotations[\"proxy.istio.io/config\"])\nRun sluice explain RULE to see how to fix a finding."
	if response.Result.Message != want || response.Result.Code != 403 || response.Result.Reason != "Forbidden" {
		t.Errorf("got %q, %d %s\nwant %q", response.Result.Message, response.Result.Code, response.Result.Reason, want)
	}
	if got := response.AuditAnnotations["findings"]; !strings.Contains(got, startsEarly) {
		t.Errorf("audit annotation: %q", got)
	}
}

func TestDenialMessageIsBounded(t *testing.T) {
	findings := make([]verdict.Finding, 500)
	for i := range findings {
		findings[i] = verdict.Finding{Rule: "mesh/x", Action: verdict.ActionDeny, Message: "something is wrong\nhere", Path: fmt.Sprint("spec.containers[", i, "]")}
	}
	why := denialMessage(verdict.Object{}, findings)
	if len(why) > maxDenial+200 || !strings.Contains(why, "something is wrong here (spec.containers[0])") || !strings.Contains(why, " more\nRun sluice explain") {
		t.Errorf("%d bytes: %s", len(why), why)
	}
}

// Findings with the action audit produce neither warnings nor Events.
func TestAuditActionOnlyAnnotates(t *testing.T) {
	s := denying()
	s.Actions.Rules = map[string]verdict.Action{"mesh": verdict.ActionAudit, "security": verdict.ActionAudit, "quorum": verdict.ActionAudit}
	for _, review := range []request{orphan(t), owned(t, "2")} {
		d, recorded := harnessWithEvents(t, s)
		response := sendAllowed(t, d.ValidateHandler(), review.String())
		if len(recorded.list) > 0 || len(response.Warnings) > 0 {
			t.Errorf("recorded %q, warned %q", recorded.list, response.Warnings)
		}
		if !strings.Contains(response.AuditAnnotations["findings"], startsEarly) {
			t.Errorf("audit annotations: %v", response.AuditAnnotations)
		}
	}
}

func TestHandlerAppliesWaivers(t *testing.T) {
	for _, test := range []struct {
		name, waiver, warning string
		allowed               bool
	}{
		{"a valid waiver", "[{rule: " + startsEarly + ", reason: why, expires: 2099-12-31}]", "", true},
		{"an expired waiver", "[{rule: " + startsEarly + ", reason: why, expires: 2020-12-31}]", "sluice rule/waiver-expired: the waiver for " + startsEarly + " expired on 2020-12-31", false},
		{"an incomplete waiver", "[{rule: " + startsEarly + ", expires: 2099-12-31}]", "sluice rule/waiver-malformed: ", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			review := orphan(t).edited(t, `"annotations": {`, `"annotations": {"sluice.dev/waive": "`+test.waiver+`", `)
			response := send(t, newHarness(t, denying()).ValidateHandler(), review.String())
			if response.Allowed != test.allowed {
				t.Errorf("allowed is %v: %v", response.Allowed, response.Result)
			}
			reported := strings.Join(response.Warnings, "\n")
			if (test.warning == "") == strings.Contains(reported, "rule/waiver-") || !strings.Contains(reported, test.warning) {
				t.Errorf("warned %q", reported)
			}
			if test.allowed && !strings.Contains(response.AuditAnnotations["skips"], "rule/waived") {
				t.Errorf("audit annotations: %v", response.AuditAnnotations)
			}
		})
	}
}
