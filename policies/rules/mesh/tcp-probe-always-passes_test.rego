package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

hollow(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/tcp-probe-always-passes"
}

test_tcp_probe_always_passes_reports_unrewritten_probe if {
	some finding in hollow({"rewrites_probes": false})
	startswith(finding.message, "this readinessProbe always succeeds")
}

test_tcp_probe_always_passes_ignores_rewritten_probe if count(hollow({})) == 0

test_tcp_probe_always_passes_ignores_other_probes if count(hollow({"rewrites_probes": false, "tcp_probe": ""})) == 0

test_tcp_probe_always_passes_ignores_pod_outside_mesh if count(hollow({"rewrites_probes": false, "in_mesh": "no"})) == 0
