package diagnosis

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/rules/lossfacts"
	"github.com/sluice-dev/sluice/policies"
)

func texts(signs []*Sign) []string {
	var all []string
	for _, sign := range signs {
		all = append(all, sign.Text)
	}
	return all
}

func TestRuleExampleLinesMapToTheirRule(t *testing.T) {
	for _, rule := range policies.Rules() {
		if rule.ID == lossfacts.Rule {
			continue // diagnose refers to sluice check, which never reports this rule
		}
		for line := range strings.Lines(rule.Symptom) {
			if led := rulesFor(line); !slices.Contains(led, rule.ID) {
				t.Errorf("%s: got rules %q, want %s", strings.TrimSpace(line), led, rule.ID)
			}
		}
	}
}

func TestRuleSymptomsMapToTheirRule(t *testing.T) {
	for _, rule := range policies.Rules() {
		var found []string
		for line := range strings.Lines(rule.Symptom) {
			found = append(found, rulesFor(line)...)
		}
		if len(rule.Signs) > 0 && !slices.Contains(found, rule.ID) {
			t.Errorf("the symptom of %s maps to %q", rule.ID, found)
		}
	}
}

// rulesFor returns the rules that a line maps to.
func rulesFor(line string) (all []string) {
	for _, sign := range In(line) {
		all = append(all, sign.Rules()...)
	}
	return all
}

func TestSignMatching(t *testing.T) {
	tests := []struct {
		sign, line string
		want       bool
	}{
		{"in state: CONNECTING", "Timed out while in state: CONNECTING", true},
		{"in state: CONNECTING", "Timed out while in state: CONNECTED", false},
		{"Graceful stop of task ... failed.", "Graceful stop of task orders-0 failed.", true},
		{"Graceful stop of task ... failed.", "Graceful stop of task orders-0 succeeded.", false},
		{"Graceful stop of task ... failed.", "failed. Graceful stop of task orders-0", false},
		{"of id ..., my id = ...", "of id 1, my id = 2, error =", true},
		{"CONNECTING", "", false},
	}
	for _, test := range tests {
		signs := signsOf([]policies.Rule{{ID: "mesh/some-rule", Signs: []string{test.sign}}})
		if got := signs[0].In(test.line); got != test.want {
			t.Errorf("%q in %q: %v", test.sign, test.line, got)
		}
	}
}

func TestMoreSpecificSignWins(t *testing.T) {
	const denied = "Principal = User:ANONYMOUS is Denied"
	tests := []struct {
		line string
		want []string
	}{
		{denied + " operation = READ from host = 127.0.0.6", []string{denied}},
		{denied + " operation = CLUSTER_ACTION from host = 127.0.0.6", []string{denied + " operation = CLUSTER_ACTION"}},
		{"[KafkaServer id=1] started", nil},
	}
	for _, test := range tests {
		if got := texts(In(test.line)); !slices.Equal(got, test.want) {
			t.Errorf("%s has %q, want %q", test.line, got, test.want)
		}
	}
}

func TestRulesWithOneSignShareIt(t *testing.T) {
	signs := signsOf([]policies.Rule{
		{ID: "mesh/a", Signs: []string{"one", "both"}},
		{ID: "mesh/b", Signs: []string{"both"}},
	})
	if got, want := texts(signs), []string{"both", "one"}; !slices.Equal(got, want) {
		t.Fatalf("the signs are %q, want %q", got, want)
	}
	if got, want := signs[0].Rules(), []string{"mesh/a", "mesh/b"}; !slices.Equal(got, want) {
		t.Errorf("the rules of both are %q, want %q", got, want)
	}
}
