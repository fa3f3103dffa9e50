package baseline_test

import (
	"os"
	"strings"
	"testing"
)

// If this fails after a change of wording, add the released text to rewordings.
func TestFindingsThatReleasesIdentifiedByASentenceStayKnown(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	manifests, released := read("sentences.yaml"), read("sentences-78f4d595.json")
	for name, test := range map[string]struct{ before, now, fresh string }{
		"as released":            {},
		"another wording":        {"stays in plaintext", "is left alone; see docs/moved.md", ""},
		"the Role verbs of 0.2":  {"groups, transactionalids, subjects and connectors", "groups and transactionalids", ""},
		"another port":           {"on port 9093", "on port 9094", "identity/requested-but-skipped"},
		"another reason to skip": {"(principal-builder/excluded-port)", "(principal-builder/probe)", "identity/requested-but-skipped"},
		"another waypoint":       {"waypoint bus/gate", "waypoint bus/other", "identity/waypoint-hides-client"},
	} {
		t.Run(name, func(t *testing.T) {
			if !strings.Contains(released, test.before) {
				t.Fatalf("the baseline lacks %q", test.before)
			}
			baseline := save(t, "baseline.json", strings.ReplaceAll(released, test.before, test.now))
			// The findings about mesh identity need the changes at admission.
			r := checkText(t, manifests, "--as-written=false", "--settings", "testdata/sentences-settings.yaml", "--baseline", baseline)
			for _, finding := range r.findings {
				if finding.Rule != test.fresh && strings.Contains(released, `"`+finding.Rule+`"`) {
					t.Errorf("not known: %s %s", finding.Rule, finding.About)
				}
			}
			if test.fresh != "" && len(r.messages(test.fresh)) == 0 {
				t.Errorf("%s is hidden", test.fresh)
			}
		})
	}
}
