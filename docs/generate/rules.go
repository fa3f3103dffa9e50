package main

import (
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/policies"
)

// addRules writes one page for each rule and an index.
func (p pages) addRules() {
	index := newPage("Rules")
	index.paragraph("Rules check Kafka and ZooKeeper processes, their Services, and related Kafka and Istio objects. By default they\n" +
		"check the pod as the webhook would patch it, so they do not report what a mutator fixes. `sluice explain RULE` prints the same text.")
	index.paragraph("The mesh modes are those of the pod that a rule checks: `sidecar`, `ambient`, or `none` for a pod outside the mesh.\n" +
		"For a Service they are those of its pods, and for a connection those of the client.")
	index.paragraph("The column admission names the webhooks that run a rule: the pod webhook, and [the reviewer](../review.md) if it is enabled.\n" +
		"Each rule's page lists the objects that they check.")
	index.table("rule", "severity", "applies to", "mesh modes", "admission", "title")
	for _, rule := range policies.Rules() {
		file, admission := rule.ID+".md", reviewed.AdmissionOf(rule.ID, rule.Subjects)
		index.row("["+rule.ID+"]("+file+")", string(rule.Severity), codes(rule.Subjects), mesh.JoinModes(rule.Modes), admission.Brief(), rule.Title)

		page := newPage(rule.ID)
		page.paragraph("**" + rule.Title + ".** Severity: " + string(rule.Severity) + ". Applies to " + codes(rule.Subjects) + ". Mesh modes: " + mesh.JoinModes(rule.Modes) + ".")
		page.paragraph(rule.Description)
		page.heading(2, "Symptoms")
		page.verbatim(rule.Symptom)
		page.heading(2, "Cause")
		page.paragraph(rule.Cause)
		page.heading(2, "Fix")
		page.paragraph(rule.Fix)
		if rule.Mechanical {
			page.paragraph("`sluice check --fix` applies this fix if it needs no decision from you.")
		}
		page.heading(2, "Admission")
		page.paragraph(admission.String())
		if rule.Unwaivable != "" {
			page.heading(2, "Waivers")
			page.paragraph("This rule cannot be waived. " + rule.Unwaivable)
		}
		page.heading(2, "Versions")
		page.paragraph(rule.Versions)
		if rollout := rule.Rollout(); rollout != "" {
			page.paragraph(rollout + " See [New rules](../../configuration.md#new-rules).")
		}
		page.heading(2, "References")
		page.paragraph("<" + rule.Source + ">")
		page.paragraph("Source: [" + rule.ID + ".rego](../../../policies/rules/" + rule.ID + ".rego)")
		p["rules/"+file] = page.Bytes()
	}
	p["rules/README.md"] = index.Bytes()
}
