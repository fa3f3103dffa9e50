package audit

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/verdict"
)

// Issue is one thing to mend, wherever it was found.
type Issue struct {
	Code     verdict.Code     `json:"code"`
	Severity verdict.Severity `json:"severity"`
	Title    string           `json:"title"`
	// Fix says what to do, and Page is the address of where one can read more.
	Fix  string `json:"fix"`
	Page string `json:"page"`
	// Places are the workloads that it concerns; a matter of the cluster has one without any.
	Places []Place `json:"places"`
}

// Place is where an issue is: a workload, with those of its pods that show it.
type Place struct {
	// Workload is who made the pods, as in "StatefulSet streams/kafka", or the pod itself.
	Workload string   `json:"workload,omitempty"`
	Pods     []string `json:"pods,omitempty"`
	Message  string   `json:"message"`
	// At is the object and the field that it is about.
	At string `json:"at,omitempty"`
}

// pages is where the pages of codes are.
const pages = "https://github.com/sluice-dev/sluice/blob/main/docs/"

// Conclude tells each thing once: what all pods of a workload share, and what several
// workloads do.
func (r *Report) Conclude() {
	issues := issues{}
	for _, problem := range r.Problems {
		issues.add(string(problem.Code), problem.Severity, Place{Message: problem.Message})
	}
	for i := range r.Pods {
		pod := &r.Pods[i]
		for _, problem := range pod.Problems {
			issues.add(string(problem.Code), problem.Severity, pod.place(problem.Message, ""))
		}
		for j := range pod.Findings {
			finding := &pod.Findings[j]
			at := finding.Where()
			if finding.Object != pod.Object && finding.Object.Kind != "" {
				at = finding.Object.String() + ": " + at
			}
			issues.add(finding.Rule, finding.Severity, pod.place(finding.Message, at))
		}
	}
	for _, resource := range r.Resources {
		for i := range resource.Findings {
			finding := &resource.Findings[i]
			issues.add(finding.Rule, finding.Severity, Place{Workload: resource.Object.String(), Message: finding.Message, At: finding.Where()})
		}
	}
	r.Issues = issues
	slices.SortStableFunc(r.Issues, func(a, b Issue) int {
		return cmp.Or(b.Severity.Compare(a.Severity), cmp.Compare(b.Pods(), a.Pods()), cmp.Compare(a.Code, b.Code))
	})
}

// Pods is how many pods show an issue.
func (i *Issue) Pods() int {
	count := 0
	for j := range i.Places {
		count += len(i.Places[j].Pods)
	}
	return count
}

// GroupedMessage is a message with all the places that it is about.
type GroupedMessage struct {
	Message string
	Places  []Place
}

// Said says each message of an issue once.
func (i *Issue) Said() (all []GroupedMessage) {
	for _, place := range i.Places {
		at := slices.IndexFunc(all, func(said GroupedMessage) bool { return said.Message == place.Message })
		if at < 0 {
			at = len(all)
			all = append(all, GroupedMessage{Message: place.Message})
		}
		all[at].Places = append(all[at].Places, place)
	}
	return all
}

// issues are told apart by their codes and severities.
type issues []Issue

func (all *issues) add(code string, severity verdict.Severity, place Place) {
	at := slices.IndexFunc(*all, func(i Issue) bool { return string(i.Code) == code && i.Severity == severity })
	if at < 0 {
		at = len(*all)
		*all = append(*all, describe(code, severity))
	}
	issue := &(*all)[at]
	same := slices.IndexFunc(issue.Places, func(p Place) bool {
		return p.Workload == place.Workload && p.At == place.At && len(p.Pods) > 0 && len(place.Pods) > 0 &&
			// A message may name the pod.
			strings.ReplaceAll(p.Message, p.Pods[0], "") == strings.ReplaceAll(place.Message, place.Pods[0], "")
	})
	if same < 0 {
		issue.Places = append(issue.Places, place)
		return
	}
	if known := &issue.Places[same]; !slices.Contains(known.Pods, place.Pods[0]) {
		known.Pods = append(known.Pods, place.Pods[0])
	}
}

// describe says what the pages say of a code. A rule of somebody's own has none here.
func describe(code string, severity verdict.Severity) Issue {
	issue := Issue{Code: verdict.Code(code), Severity: severity, Title: code}
	if reason, ok := verdict.Lookup(issue.Code); ok {
		issue.Title, issue.Fix, issue.Page = reason.Title, reason.Do, pages+"reasons/"+code+".md"
	}
	rules := policies.Rules()
	if at := slices.IndexFunc(rules, func(rule policies.Rule) bool { return rule.ID == code }); at >= 0 {
		issue.Title, issue.Fix, issue.Page = rules[at].Title, strings.Join(strings.Fields(rules[at].Fix), " "), pages+"rules/"+code+".md"
	}
	return issue
}

// place is where a pod shows an issue.
func (p *Pod) place(message, at string) Place {
	return Place{Workload: p.workload(), Pods: []string{p.Object.Name}, Message: message, At: at}
}

// workload names who made a pod: for one of a Deployment's, the Deployment.
func (p *Pod) workload() string {
	kind, name, made := strings.Cut(p.Owner, " ")
	if !made {
		return p.Object.String()
	}
	if hash := p.labels["pod-template-hash"]; kind == "ReplicaSet" && hash != "" {
		kind, name = "Deployment", strings.TrimSuffix(name, "-"+hash)
	}
	return verdict.Object{Kind: kind, Namespace: p.Object.Namespace, Name: name}.String()
}
