package pipeline

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/waivers"
	"github.com/sluice-dev/sluice/workload"
)

// Evaluate runs the rules on instances that only the system can observe, with the waivers of the request's object.
func (p *Pipeline) Evaluate(ctx context.Context, request Request, instances ...facts.Instance) ([]verdict.Finding, error) {
	result := Result{Object: workload.Identify(request.Root)}
	result.Object.Namespace = cmp.Or(result.Object.Namespace, request.Namespace)
	findings, err := p.evaluate(ctx, &request, &result, instances)
	p.addFindings(&result, findings, request.Root, workload.Outline(request.Root, request.Namespace), locator{object: result.Object})
	return result.Verdict.Findings, err
}

// HasWaivers reports whether an object has waivers that the others in its namespace may lack.
func (p *Pipeline) HasWaivers(root *document.Node) bool {
	return len(waiverAnnotations(root, podOf(root))) > 0 ||
		slices.ContainsFunc(p.settings.Waivers, func(w waivers.Waiver) bool { return w.Name != "" && slices.Contains(namesOf(root), w.Name) })
}

func podOf(root *document.Node) *document.Node {
	if w := workload.Outline(root, ""); w != nil {
		return w.Pod
	}
	return nil
}

// Rule returns a built-in or custom rule.
func (p *Pipeline) Rule(id string) policies.Rule {
	rule, _ := p.engine.Lookup(id)
	return rule
}

// MayDeny reports whether a change to an object can be denied at all.
func (p *Pipeline) MayDeny(root *document.Node) bool {
	return exemptionOf(root) == "" || len(p.settings.Actions.ForbidWaiverAnnotations) > 0
}

// Decide gives the findings that a change to an object causes the actions of the namespace in which it is made.
// Those that the object waives, or whose rule is off there, get the action off. It returns a skip for each of its waivers.
func (p *Pipeline) Decide(root *document.Node, namespace string, findings []*verdict.Finding) []verdict.Skip {
	object := workload.Identify(root)
	object.Namespace = namespace
	locations, now := locator{object: object}, time.Now()
	own := p.waiversFor(root, podOf(root), object, locations)
	for _, finding := range findings {
		rule := p.Rule(finding.Rule)
		found := &policies.Finding{Rule: rule.ID, Unwaivable: rule.Unwaivable, Recent: rule.Recent(), Since: rule.Since}
		if action, _ := p.settings.Actions.Of(rule.ID, namespace, false); action == verdict.ActionOff || p.waive(own, finding, found, now) {
			finding.Action = verdict.ActionOff
			continue
		}
		// The author of an object can also give it an owner, which must not work as a waiver.
		exemption := exemptionOf(root)
		if p.ForbidsAnnotations(rule.ID) {
			exemption = ""
		}
		finding.NotDenied = ""
		p.setAction(finding, found, namespace, exemption)
	}
	return locations.waived(own)
}
