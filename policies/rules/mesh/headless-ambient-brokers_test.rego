package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

headless_ambient_brokers := object.union(clean.connection, {"obstacle": "headless", "in_mesh": "no", "mesh_mode": "ambient", "because": "the cause", "mend": "the fix"})

test_headless_ambient_brokers_reports_the_obstacle if {
	some finding in mesh.findings with input as headless_ambient_brokers
	finding.rule == "mesh/headless-ambient-brokers"
	finding.message == "the cause"
	finding.advice == "the fix"
}

test_headless_ambient_brokers_ignores_sidecars if {
	count(mesh.findings) == 0 with input as object.union(headless_ambient_brokers, {"in_mesh": "yes", "mesh_mode": "sidecar"})
}

test_headless_ambient_brokers_warns_only_with_sidecars if {
	some informing in mesh.findings with input as headless_ambient_brokers
	informing.severity == "info"
	some warning in mesh.findings with input as object.union(headless_ambient_brokers, {"clients_seen": true})
	not warning.severity
}
