// Package reports audits a watched cluster after each change, and publishes the findings as policy reports and
// metrics. They last, unlike admission warnings, which Argo CD and Flux hide.
package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
)

// Result is one entry of a policy report. Both APIs have these fields.
type Result struct {
	Source string `json:"source"`
	// Policy is the rule or reason code, and Category its group.
	Policy   string `json:"policy"`
	Category string `json:"category"`
	Severity string `json:"severity"`
	// Result is fail, warn, or error for something that could not be checked.
	Result    string           `json:"result"`
	Message   string           `json:"message"`
	Resources []verdict.Object `json:"resources,omitempty"`
	// Properties has the field and the rule's page.
	Properties map[string]string `json:"properties,omitempty"`
}

// byNamespace holds the results of each report.
type byNamespace map[string][]Result

const source = "sluice"

// severities maps Sluice's to those of the reports.
var severities = map[verdict.Severity]string{verdict.Error: "high", verdict.Warning: "medium", verdict.Info: "info"}

const incomplete verdict.Code = "audit/incomplete"

// unknown are the codes that say what could not be checked.
var unknown = []verdict.Code{incomplete, health.ControllerUnknown, verdict.AuditOperatorUnknown, verdict.AuditSettingsUnread}

// maxResults and maxMessage keep a report within etcd's limit of 1.5 MiB.
const (
	maxResults = 750
	maxMessage = 1000
)

// resultsOf returns one result for each place of an audit's issues. Those about the whole cluster go to home.
func resultsOf(report *audit.Report, home string) byNamespace {
	all := byNamespace{}
	for i := range report.Issues {
		issue := &report.Issues[i]
		for j := range issue.Places {
			place := &issue.Places[j]
			result, object := newResult(issue.Code, issue.Severity, place.Message), audit.ObjectOf(place)
			if object.Namespace != "" || object.APIVersion != "" { // a client outside the cluster is no object
				result.Resources = []verdict.Object{object}
			}
			result.Properties = map[string]string{"at": strs.Truncate(place.At, maxMessage/4), "page": issue.Page}
			if maps.DeleteFunc(result.Properties, func(_, value string) bool { return value == "" }); len(result.Properties) == 0 {
				result.Properties = nil
			}
			all[cmp.Or(object.Namespace, home)] = append(all[cmp.Or(object.Namespace, home)], result)
		}
	}
	return all
}

func newResult(code verdict.Code, severity verdict.Severity, message string) Result {
	group, _, _ := strings.Cut(string(code), "/")
	result := Result{Source: source, Policy: string(code), Category: group, Severity: severities[severity], Result: "warn", Message: strs.Truncate(message, maxMessage)}
	switch {
	case slices.Contains(unknown, code):
		result.Result = "error"
	case severity == verdict.Error:
		result.Result = "fail"
	}
	return result
}

// id is equal for results of the same finding.
func (r *Result) id() string { return fmt.Sprint(r.Policy, r.Resources, r.Properties["at"], r.Message) }

// keep adds the findings of earlier results, because a round that could not read everything proves no fix.
func (all byNamespace) keep(earlier byNamespace) {
	for namespace, results := range earlier {
		known := map[string]bool{}
		for i := range all[namespace] {
			known[all[namespace][i].id()] = true
		}
		for i := range results {
			if result := &results[i]; result.Result != "error" && !known[result.id()] {
				all[namespace] = append(all[namespace], *result)
			}
		}
	}
}

// content is what Sluice writes of a report. It has no time, so that it only changes with the findings.
type content struct {
	Summary map[string]int `json:"summary"`
	Results []Result       `json:"results"`
}

func contentOf(results []Result) content {
	c := content{Summary: map[string]int{"pass": 0, "fail": 0, "warn": 0, "error": 0, "skip": 0}, Results: slices.Clone(results)}
	for i := range results {
		c.Summary[results[i].Result]++
	}
	rank := func(r *Result) int { return slices.Index([]string{"high", "medium", "info"}, r.Severity) }
	slices.SortFunc(c.Results, func(a, b Result) int { return cmp.Or(rank(&a)-rank(&b), strings.Compare(a.id(), b.id())) })
	if more := len(results) - maxResults; more > 0 {
		c.Results = append(c.Results[:maxResults], newResult(incomplete, verdict.Info, fmt.Sprintf("%d more results do not fit into this report; run sluice audit", more)))
	}
	return c
}
