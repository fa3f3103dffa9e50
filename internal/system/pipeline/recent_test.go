package pipeline

import (
	"testing"

	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// The finding is made up, because each release changes which rules are recent.
func TestARecentRuleOnlyInforms(t *testing.T) {
	const rule = "mesh/new-risk"
	for _, test := range []struct {
		actions settings.Actions
		want    verdict.Action
	}{
		{settings.Actions{RuleActions: settings.RuleActions{Default: verdict.ActionWarn}}, verdict.ActionAudit},
		{settings.Actions{RuleActions: settings.RuleActions{Default: verdict.ActionDeny}}, verdict.ActionAudit},
		{settings.Actions{RuleActions: settings.RuleActions{Rules: map[string]verdict.Action{rule: verdict.ActionWarn}}}, verdict.ActionWarn},
		{settings.Actions{RuleActions: settings.RuleActions{Default: verdict.ActionDeny}, DenyUpTo: policies.Release}, verdict.ActionDeny},
	} {
		p := &Pipeline{settings: settings.Settings{Actions: test.actions}}
		finding := verdict.Finding{Rule: rule, Severity: verdict.Warning}
		p.setAction(&finding, &policies.Finding{Recent: true, Since: policies.Release}, "kafka", "")
		if finding.Action != test.want || finding.Counts(verdict.Warning) != (test.want != verdict.ActionAudit) {
			t.Errorf("%+v: the action is %s, want %s", test.actions, finding.Action, test.want)
		}
	}
}
