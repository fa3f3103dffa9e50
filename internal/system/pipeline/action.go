package pipeline

import (
	"cmp"
	"fmt"
	"time"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/findings"
	"github.com/sluice-dev/sluice/internal/rules/lossfacts"
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// addFindings adds an object's findings to the result, each with its admission action. Findings
// that are waived or whose rule is off become skips.
func (p *Pipeline) addFindings(result *Result, findings []policies.Finding, root *document.Node, w *workload.Workload, locations locator) {
	var pod *document.Node
	var operator *catalogue.Owner
	if w != nil {
		pod, operator = w.Pod, w.MadeBy()
	}
	result.Controlled = workload.ControllerOf(root) != nil
	exemption, namespace, v := exemptionOf(root), result.Object.Namespace, &result.Verdict
	located, now := locations.findings(findings), time.Now()
	result.Waivers = p.waiversFor(root, pod, result.Object, locations)
	for i := range located {
		finding := located[i]
		action, key := p.settings.Actions.Of(finding.Rule, namespace, false)
		if action == verdict.ActionOff {
			v.Skips = append(v.Skips, verdict.Skip{
				Reason: verdict.RuleOff, Message: finding.Rule + " would have reported a finding, but the settings turn it off with " + key + ": off",
				Location: finding.Location, Object: finding.Object,
			})
			continue
		}
		if p.waive(result.Waivers, &finding, &findings[i], now) {
			continue
		}
		p.setAction(&finding, &findings[i], namespace, exemption)
		if locations.document != nil && finding.Action == verdict.ActionDeny {
			finding.NotDenied = p.notDenied(&findings[i], result.Object, root, w)
		}
		finding.Fix = locations.fix(findings[i].Repair)
		if operator != nil && locations.document != nil && finding.Object == result.Object {
			finding.Fix = &verdict.Fix{File: finding.File, Refused: fmt.Sprintf("%s would revert a change here; make it in the %s", operator.Operator, operator.Resource)}
		}
		v.Findings = append(v.Findings, finding)
	}
	v.Skips = append(v.Skips, locations.waived(result.Waivers)...)
}

// setAction sets a finding's action. A deny that does not apply to it is explained in NotDenied.
func (p *Pipeline) setAction(finding *verdict.Finding, found *policies.Finding, namespace, exemption string) {
	actions, rule := &p.settings.Actions, finding.Rule
	configured, key := actions.Of(rule, namespace, false)
	// An entry for the rule still counts if a namespace's broader entry asks for the same action.
	named := actions.Rules[rule] == configured || actions.Namespaces[namespace].Rules[rule] == configured
	unseen := !named && findings.CompareVersions(found.Since, cmp.Or(actions.DenyUpTo, findings.UnsetVersion)) > 0
	finding.Asked, _ = actions.Of(rule, namespace, found.Recent && unseen)
	// Revoking access is often the purpose of a change, so a broad deny must not block it.
	revocation := !named && rule == lossfacts.Rule
	if unseen || revocation {
		finding.Asked = finding.Asked.AtMost(verdict.ActionWarn)
	}
	finding.Action = finding.Asked
	quiet := finding.Severity == verdict.Info && (!named || configured != verdict.ActionDeny)
	if quiet || exemption != "" {
		finding.Action = finding.Action.AtMost(verdict.ActionAudit)
	}
	switch {
	case configured != verdict.ActionDeny:
	case exemption != "":
		finding.NotDenied = key + ": deny does not apply to " + exemption
	case quiet:
		finding.NotDenied = key + ": deny does not apply to an info; to deny it, name the rule in actions.rules"
	case revocation:
		finding.NotDenied = key + ": deny does not apply to a revocation; to deny it, name the rule in actions.rules"
	case unseen:
		finding.NotDenied = fmt.Sprintf("%s: deny does not apply to a rule added in Sluice %s; to deny it, name the rule in actions.rules or set actions.denyUpTo to %[2]q", key, found.Since)
	}
}

// notDenied explains why admission would accept an object from a file despite a finding that is set to
// deny, or returns "". The action stays, because CI relies on it to fail the check.
func (p *Pipeline) notDenied(found *policies.Finding, checked verdict.Object, root *document.Node, w *workload.Workload) string {
	rule, _ := p.engine.Lookup(found.Rule)
	finding := reviewed.Finding{Rule: rule.ID, Subjects: rule.Subjects, Kind: surroundings.KindOf(root), Recognized: w != nil}
	if found.Object != checked {
		finding.In = surroundings.KindOf(found.In.Root)
	}
	why := finding.NotDenied(reviewed.Installed{Reviewer: p.settings.ReviewChanges, RolesController: p.settings.Roles.Controller != ""})
	if why == "" {
		return ""
	}
	return "the deny fails sluice check, but " + why
}

// exemptionOf describes an object that is only audited, and returns "" for any other. Denying a
// rescheduled pod would cause an outage, and controllers do not read warnings. Objects being deleted
// are never blocked.
func exemptionOf(root *document.Node) string {
	switch {
	case workload.ControllerOf(root) != nil:
		return "an object that a controller creates"
	case root.At("metadata", "deletionTimestamp") != nil:
		return "an object that is being deleted"
	default:
		return ""
	}
}
