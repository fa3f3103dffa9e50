package webhook

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/settings"
)

func TestWrongSettingsAreRefusedWhereTheyAreWritten(t *testing.T) {
	handler := newDesk(t, settings.Default()).SettingsHandler()
	data := func(text string) string {
		quoted, err := json.Marshal(text)
		if err != nil {
			t.Fatal(err)
		}
		return `{"settings.yaml": ` + string(quoted) + `}`
	}
	for _, test := range []struct {
		name, version, data string
		refused, warned     string
	}{
		{"right ones", "0.1.3", data("mode: shadow"), "", ""},
		{"none, which are the defaults", "0.1.3", data(""), "", ""},
		{"a mistake", "0.1.3", data("actions: {}\nmode: enforced"), `settings.yaml:2:7: "enforced" is not allowed here: use enforce, shadow or off`, ""},
		{"a mistake, and nobody says for which version", "", data("mood: off"), `settings.yaml:1:1: unknown key "mood"`, ""},
		{"what another version may know", "0.2.0", data("mood: off"), "", ""},
		{"a rule that may come with its ConfigMap", "0.1.3", data("actions: {rules: {acme/own: deny}}"), "", `called "acme/own"`},
		{"such a rule and a mistake", "0.1.3", data("mode: on\nactions: {rules: {acme/own: deny}}"), "settings.yaml:1:7: ", ""},
		{"more than is looked at", "0.1.3", data("mode: on" + strings.Repeat("\n", maxValidatedSettings)), "", ""},
		{"another key", "0.1.3", `{"config.yaml": ""}`, "data has no settings.yaml", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			answer := asked(t, handler, fmt.Sprintf(`{"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": {"uid": "uid-1", "operation": "UPDATE",
				"kind": {"group": "", "version": "v1", "kind": "ConfigMap"}, "namespace": "sluice-system", "name": "sluice",
				"object": {"metadata": {"name": "sluice", "labels": {"app.kubernetes.io/version": %q}}, "data": %s}}}`, test.version, test.data))
			if answer.Allowed != (test.refused == "") || !strings.Contains(answer.Result.Message, test.refused) {
				t.Errorf("allowed: %v, %s", answer.Allowed, answer.Result.Message)
			}
			if reported := strings.Join(answer.Warnings, "\n"); (reported == "") != (test.warned == "") || !strings.Contains(reported, test.warned) {
				t.Errorf("it warns of %q", reported)
			}
		})
	}
}
