package pipeline

import (
	"fmt"
	"time"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/policies"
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
	limit, namespace, v := maxAction(root), result.Object.Namespace, &result.Verdict
	located, now := locations.findings(findings), time.Now()
	result.Waivers = p.waiversFor(root, pod, result.Object, locations)
	for i := range located {
		finding := located[i]
		action, key := p.settings.Actions.Of(finding.Rule, namespace, findings[i].Recent)
		if action == verdict.ActionOff {
			v.Skips = append(v.Skips, verdict.Skip{
				Reason: verdict.RuleOff, Message: finding.Rule + " would have reported a finding, but the settings turn it off with " + key + ": off",
				Location: finding.Location, Object: finding.Object,
			})
			continue
		}
		if waive(result.Waivers, &finding, &findings[i], now) {
			continue
		}
		finding.Asked, finding.Action = action, action.AtMost(limit)
		if finding.Severity == verdict.Info {
			finding.Action = action.AtMost(verdict.ActionAudit)
		}
		finding.Fix = locations.fix(findings[i].Repair)
		if operator != nil && locations.document != nil && finding.Object == result.Object {
			finding.Fix = &verdict.Fix{File: finding.File, Refused: fmt.Sprintf("%s would revert a change here; make it in the %s", operator.Operator, operator.Resource)}
		}
		v.Findings = append(v.Findings, finding)
	}
	v.Skips = append(v.Skips, locations.waived(result.Waivers)...)
}

// maxAction returns the strictest action allowed for an object. Objects created by a controller are
// only audited: denying a rescheduled pod would cause an outage, and controllers do not read
// warnings. Objects being deleted are never blocked.
func maxAction(root *document.Node) verdict.Action {
	if workload.ControllerOf(root) != nil || root.At("metadata", "deletionTimestamp") != nil {
		return verdict.ActionAudit
	}
	return verdict.ActionDeny
}
