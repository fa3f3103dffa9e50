package reviewed

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestEverySubjectIsClassified(t *testing.T) {
	all := policies.Subjects()
	for _, subject := range all {
		if _, ok := bySubject[subject]; !ok {
			t.Errorf("add the subject %s to bySubject, with the webhooks that find it", subject)
		}
	}
	for subject := range bySubject {
		if !slices.Contains(all, subject) {
			t.Errorf("%s is not a subject", subject)
		}
	}
	for _, id := range slices.Concat(onlyComplete, partlyComplete, onlyReviewer) {
		if _, ok := policies.Lookup(id); !ok {
			t.Errorf("%s is not a rule", id)
		}
	}
}

type condition struct {
	Fact  string `json:"fact"`
	Value any    `json:"value"`
}

func (c condition) needsComplete() bool {
	return c.Value == true && slices.ContainsFunc(policies.Classes(), func(class facts.Class) bool {
		row, ok := class.Row(c.Fact)
		return ok && strings.Contains(row.Meaning, "always false without --complete")
	})
}

func TestRulesThatNeedCompleteAreListed(t *testing.T) {
	index, err := os.ReadFile("../../../policies/index.json")
	if err != nil {
		t.Fatal(err)
	}
	var rules []struct {
		Rule   string        `json:"rule"`
		Guards [][]condition `json:"guards"`
	}
	if err := json.Unmarshal(index, &rules); err != nil {
		t.Fatal(err)
	}
	for _, rule := range rules {
		needing := 0
		for _, body := range rule.Guards {
			if slices.ContainsFunc(body, condition.needsComplete) {
				needing++
			}
		}
		all := needing == len(rule.Guards)
		if all != slices.Contains(onlyComplete, rule.Rule) || needing > 0 && !all && !slices.Contains(partlyComplete, rule.Rule) {
			t.Errorf("%d of %d findings of %s need --complete; correct onlyComplete or partlyComplete", needing, len(rule.Guards), rule.Rule)
		}
	}
}

func TestNotDenied(t *testing.T) {
	const denied, reviewer, never = "", "set the chart value reviewer.enabled", "no webhook runs"
	set, deployment := surroundings.StatefulSet, surroundings.Deployment
	for _, test := range []struct {
		finding Finding
		// want is for the pod webhook alone, with the Roles controller, and with the reviewer.
		want [3]string
	}{
		{Finding{Rule: "mesh/host-port", Kind: set, Recognized: true}, [3]string{denied, denied, denied}},
		{Finding{Rule: "mesh/host-port", Kind: surroundings.StrimziKafka}, [3]string{reviewer, reviewer, denied}},
		{Finding{Rule: "quorum/single-copy", Kind: set, Recognized: true, In: surroundings.ConfigMapKind}, [3]string{denied, denied, denied}},
		{Finding{Rule: "quorum/slow-election", Kind: set, Recognized: true}, [3]string{never, never, never}},
		{Finding{Rule: "mesh/strimzi-objects-missing", Kind: surroundings.StrimziKafka}, [3]string{never, never, never}},
		{Finding{Rule: "identity/controllers-disagree", Kind: set, Recognized: true}, [3]string{reviewer, reviewer, denied}},
		{Finding{Rule: "mesh/client-cut-off", Kind: deployment, Recognized: true}, [3]string{reviewer, reviewer, denied}},
		{Finding{Rule: "mesh/service-port-wrong-protocol", Kind: set, Recognized: true, In: surroundings.Service}, [3]string{"not this Service", reviewer, denied}},
		{Finding{Rule: "mesh/service-port-without-protocol", Kind: deployment, Recognized: true}, [3]string{reviewer, reviewer, denied}},
		{Finding{Rule: "mesh/sidecar-never-starts", Kind: deployment}, [3]string{denied, denied, denied}},
		{Finding{Rule: "acl/broad-role", Kind: kafkaroles.RoleKind}, [3]string{reviewer, denied, denied}},
		{Finding{Rule: "acl/wildcard-principal", Kind: kafkaroles.BindingKind}, [3]string{reviewer, reviewer, denied}},
		{Finding{Rule: "acl/wildcard-principal", Kind: aclsource.JikkouAuthorization}, [3]string{never, never, never}},
		{Finding{Rule: "versions/old-protocol", Kind: surroundings.ConfigMapKind}, [3]string{never, never, never}},
	} {
		rule, _ := policies.Lookup(test.finding.Rule)
		test.finding.Subjects = rule.Subjects
		for i, installed := range []Installed{{}, {RolesController: true}, {Reviewer: true}} {
			if got := test.finding.NotDenied(installed); !strings.Contains(got, test.want[i]) || (got == "") != (test.want[i] == "") {
				t.Errorf("%s on a %s with %+v: got %q, want %q", rule.ID, test.finding.Kind.Name, installed, got, test.want[i])
			}
		}
	}
}
