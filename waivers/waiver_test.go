package waivers_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/waivers"
)

const valid = `- rule: mesh/host-port
  container: kafka
  reason: the old clients, until they have moved
  expires: 2027-01-31
`

func known(rule string) bool { return rule == "mesh/host-port" }

func TestParseValidWaiver(t *testing.T) {
	for _, text := range []string{valid, `[{"rule": "mesh/host-port", "container": "kafka", "reason": "the old clients, until they have moved", "expires": "2027-01-31"}]`} {
		read, errs := waivers.Parse(text, known)
		want := waivers.Waiver{Rule: "mesh/host-port", Container: "kafka", Reason: "the old clients, until they have moved", Expires: "2027-01-31"}
		if len(errs) > 0 || len(read) != 1 || read[0] != want {
			t.Errorf("%+v, %v", read, errs)
		}
	}
}

func TestParseRejectsInvalidWaivers(t *testing.T) {
	for _, test := range []struct{ name, from, to, want string }{
		{"no reason", "  reason: the old clients, until they have moved\n", "", "1:3: reason is missing: a waiver requires rule, reason and expires"},
		{"an empty reason", "the old clients, until they have moved", "' '", "3:11: reason must be a non-empty string"},
		{"no expiry date", "  expires: 2027-01-31\n", "", "1:3: expires is missing"},
		{"invalid date", "2027-01-31", "2027-02-31", `4:12: invalid date "2027-02-31": use YYYY-MM-DD, such as 2027-01-31`},
		{"duration instead of a date", "2027-01-31", "90d", `4:12: invalid date "90d"`},
		{"no rule", "rule: mesh/host-port", "rules: mesh/host-port", `1:3: unknown key "rules": valid keys are rule, container, reason and expires`},
		{"an unknown rule", "host-port", "host-prot", `1:9: unknown rule "mesh/host-prot"`},
		{"a group", "mesh/host-port", "mesh", `1:9: unknown rule "mesh"; rule groups cannot be waived`},
		{"duplicate key", "  reason", "  rule: mesh/host-port\n  reason", "3:3: duplicate key rule"},
		{"namespace in an annotation", "container: kafka", "namespace: kafka", `2:3: unknown key "namespace"`},
		{"not a list", "- rule", "  rule", "1:3: expected a list"},
		{"list of strings", valid, "[mesh/host-port]", "1:2: a waiver must be a mapping with the keys rule,"},
		{"a null", "container: kafka", "container:", "2:13: container must be a non-empty string"},
		{"invalid YAML", valid, "[", "1:"},
		{"empty", valid, "", "1:1: expected a list"},
		{"two documents", valid, valid + "---\n" + valid, "1:1: expected a list"},
		{"recursive alias", valid, "- &a [*a]\n", "1:"},
		{"a long reason", "the old clients", strings.Repeat("x", waivers.MaxReason), "the reason must not exceed 500 bytes"},
		{"too many", valid, strings.Repeat(valid, waivers.MaxCount+1), "1:1: too many waivers: found 65, the maximum is 64"},
		{"oversized annotation", valid, strings.Repeat("#", 1<<20), "1:1: the annotation must not exceed 32768 bytes"},
	} {
		t.Run(test.name, func(t *testing.T) {
			read, errs := waivers.Parse(strings.Replace(valid, test.from, test.to, 1), known)
			if len(read) > 0 || len(errs) == 0 {
				t.Fatalf("read as %+v", read)
			}
			if got := fmt.Sprintf("%d:%d: %v", errs[0].Line, errs[0].Column, errs[0]); !strings.Contains(got, test.want) {
				t.Errorf("got %s", got)
			}
		})
	}
}

func TestParseKeepsValidEntries(t *testing.T) {
	read, errs := waivers.Parse(valid+"- rule: mesh/host-port\n", known)
	if len(read) != 1 || len(errs) != 2 {
		t.Errorf("%+v, %v", read, errs)
	}
}

func TestExpiryIncludesLastDay(t *testing.T) {
	w := waivers.Waiver{Expires: "2027-01-31"}
	for at, expired := range map[string]bool{
		"2027-01-01T00:00:00Z": false, "2027-01-31T23:59:59Z": false, "2027-02-01T00:00:00Z": true,
		"2027-02-01T01:00:00+02:00": false, "2027-01-31T22:00:00-05:00": true,
	} {
		now, err := time.Parse(time.RFC3339, at)
		if err != nil {
			t.Fatal(err)
		}
		if w.Expired(now) != expired {
			t.Errorf("at %s: %v", at, !expired)
		}
	}
	if !new(waivers.Waiver).Expired(time.Time{}) {
		t.Error("a waiver without an expiry date is not expired")
	}
}

func FuzzParse(f *testing.F) {
	f.Add(valid)
	f.Add("[{rule: mesh/host-port, reason: x, expires: 2027-01-31}]")
	f.Add("- &a {rule: *a}")
	f.Fuzz(func(t *testing.T, text string) {
		read, _ := waivers.Parse(text, known)
		for _, w := range read {
			if w.Rule == "" || w.Reason == "" || w.Expires == "" {
				t.Errorf("read %+v", w)
			}
		}
	})
}
