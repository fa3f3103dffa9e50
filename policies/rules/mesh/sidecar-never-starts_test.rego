package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

sidecar_never_starts_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.sidecar, facts)
	finding.rule == "mesh/sidecar-never-starts"
}

test_sidecar_never_starts_reports_sidecar_before_proxy if {
	some finding in sidecar_never_starts_findings({"proxy": "later", "startup_port": 9082})
	contains(finding.message, "starts after it")
}

test_sidecar_never_starts_reports_probe_without_mtls if {
	some finding in sidecar_never_starts_findings({"startup_port": 9082, "startup_refused": true})
	contains(finding.message, "no certificate")
}

test_sidecar_never_starts_ignores_sidecar_without_probe if {
	count(sidecar_never_starts_findings({"proxy": "later"})) == 0
}

test_sidecar_never_starts_ignores_sidecar_after_proxy if {
	count(sidecar_never_starts_findings({"startup_port": 9082})) == 0
}

test_sidecar_never_starts_ignores_pod_outside_mesh if {
	count(sidecar_never_starts_findings({"proxy": "later", "startup_port": 9082, "in_mesh": "no"})) == 0
}
