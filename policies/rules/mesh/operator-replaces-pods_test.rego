package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

operator_replaces_pods_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, object.union({"pod_compared": true}, facts))
	finding.rule == "mesh/operator-replaces-pods"
}

test_operator_replaces_pods_reports_probe if {
	some finding in operator_replaces_pods_findings({"overwritten_probe": "the readinessProbe of container kafka"})
	contains(finding.advice, "rewriteAppHTTPProbers")
}

test_operator_replaces_pods_reports_scrape_annotation if {
	some finding in operator_replaces_pods_findings({"overwritten_scrape": "the annotation prometheus.io/port", "in_mesh": "unknown"})
	contains(finding.advice, "merge-metrics")
}

test_operator_replaces_pods_ignores_pod_without_conflict if count(operator_replaces_pods_findings({})) == 0

test_operator_replaces_pods_ignores_pod_outside_mesh if {
	count(operator_replaces_pods_findings({"overwritten_probe": "a", "overwritten_scrape": "b", "in_mesh": "no"})) == 0
}
