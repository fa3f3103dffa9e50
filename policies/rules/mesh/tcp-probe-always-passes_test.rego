package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

tcp_probe_always_passes_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/tcp-probe-always-passes"
}

test_tcp_probe_always_passes_reports_unrewritten_probe if {
	some finding in tcp_probe_always_passes_findings({"rewrites_probes": false})
	startswith(finding.message, "this readinessProbe always succeeds")
}

test_tcp_probe_always_passes_ignores_rewritten_probe if count(tcp_probe_always_passes_findings({})) == 0

test_tcp_probe_always_passes_ignores_other_probes if count(tcp_probe_always_passes_findings({"rewrites_probes": false, "tcp_probe": ""})) == 0

test_tcp_probe_always_passes_ignores_pod_outside_mesh if count(tcp_probe_always_passes_findings({"rewrites_probes": false, "in_mesh": "no"})) == 0

test_tcp_probe_always_passes_ignores_pod_that_needs_the_annotation if count(tcp_probe_always_passes_findings({"rewrites_probes": false, "pod_compared": true})) == 0
