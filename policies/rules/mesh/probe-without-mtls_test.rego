package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

probe_without_mtls_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(
		clean.broker,
		object.union({"rewrites_probes": false, "refused_probe": "livenessProbe", "refused_probe_port": 8080}, facts),
	)
	finding.rule == "mesh/probe-without-mtls"
}

test_probe_without_mtls_reports_rejected_probe if {
	some finding in probe_without_mtls_findings({})
	finding.message == "this livenessProbe always fails: port 8080 accepts only mTLS, and the kubelet has no certificate"
}

test_probe_without_mtls_ignores_accepted_probe if count(probe_without_mtls_findings({"refused_probe": ""})) == 0

test_probe_without_mtls_ignores_pod_outside_mesh if count(probe_without_mtls_findings({"in_mesh": "no"})) == 0

test_probe_without_mtls_keeps_the_annotation_that_an_operator_needs if {
	some finding in probe_without_mtls_findings({"pod_compared": true})
	startswith(finding.advice, "Use an exec probe")
}
