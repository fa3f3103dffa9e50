package pipeline

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/rules/lossfacts"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

func TestOnlyNamingTheRuleDeniesARevocation(t *testing.T) {
	deny := func(key string) map[string]verdict.Action { return map[string]verdict.Action{key: verdict.ActionDeny} }
	for _, test := range []struct {
		actions settings.RuleActions
		want    verdict.Action
	}{
		{settings.RuleActions{Default: verdict.ActionDeny}, verdict.ActionWarn},
		{settings.RuleActions{Rules: deny("acl")}, verdict.ActionWarn},
		{settings.RuleActions{Rules: deny(lossfacts.Rule)}, verdict.ActionDeny},
	} {
		p := &Pipeline{settings: settings.Settings{Actions: settings.Actions{RuleActions: test.actions, DenyUpTo: policies.Release}}}
		finding := verdict.Finding{Rule: lossfacts.Rule, Severity: verdict.Warning}
		p.setAction(&finding, &policies.Finding{Since: policies.Release}, "shop", "")
		if finding.Action != test.want || strings.Contains(finding.NotDenied, "revocation") != (test.want == verdict.ActionWarn) {
			t.Errorf("%+v: got %s, %q; want %s", test.actions, finding.Action, finding.NotDenied, test.want)
		}
	}
}
