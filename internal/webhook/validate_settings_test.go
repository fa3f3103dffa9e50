package webhook

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
)

func TestInvalidSettingsAreDenied(t *testing.T) {
	handler := newHarness(t, settings.Default()).SettingsHandler()
	data := func(text string) string {
		quoted, err := json.Marshal(text)
		if err != nil {
			t.Fatal(err)
		}
		return `{"settings.yaml": ` + string(quoted) + `}`
	}
	for _, test := range []struct {
		name, version, data string
		denied, warned      string
	}{
		{"valid settings", policies.Release + ".3", data("mode: shadow"), "", ""},
		{"empty settings", policies.Release + ".3", data(""), "", ""},
		{"an invalid value", policies.Release + ".3", data("actions: {}\nmode: enforced"), `settings.yaml:2:7: "enforced" is not allowed here: use enforce, shadow or off`, ""},
		{"an unknown key without a version label", "", data("mood: off"), `settings.yaml:1:1: unknown key "mood"`, ""},
		{"an unknown key for another version", "0.2.0", data("mood: off"), "", ""},
		{"an unknown rule that may arrive in the same upgrade", policies.Release + ".3", data("actions: {rules: {acme/own: deny}}"), "", `rule group "acme/own"`},
		{"an unknown rule and an invalid value", policies.Release + ".3", data("mode: on\nactions: {rules: {acme/own: deny}}"), "settings.yaml:1:7: ", ""},
		{"too large to validate", policies.Release + ".3", data("mode: on" + strings.Repeat("\n", maxValidatedSettings)), "", ""},
		{"the wrong data key", policies.Release + ".3", `{"config.yaml": ""}`, "data has no key settings.yaml", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			answer := send(t, handler, fmt.Sprintf(`{"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": {"uid": "uid-1", "operation": "UPDATE",
				"kind": {"group": "", "version": "v1", "kind": "ConfigMap"}, "namespace": "sluice-system", "name": "sluice",
				"object": {"metadata": {"name": "sluice", "labels": {"app.kubernetes.io/version": %q}}, "data": %s}}}`, test.version, test.data))
			if answer.Allowed != (test.denied == "") || !strings.Contains(answer.Result.Message, test.denied) {
				t.Errorf("allowed: %v, %s", answer.Allowed, answer.Result.Message)
			}
			if reported := strings.Join(answer.Warnings, "\n"); (reported == "") != (test.warned == "") || !strings.Contains(reported, test.warned) {
				t.Errorf("unexpected warnings: %q", reported)
			}
		})
	}
}
