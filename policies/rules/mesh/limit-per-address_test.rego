package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

limited(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/limit-per-address"
}

test_limit_per_address_reports_limit if {
	some finding in limited({"address_limit": "max.connections.per.ip"})
	contains(finding.message, "max.connections.per.ip applies to all clients combined")
}

test_limit_per_address_is_error_when_nodes_are_locked_out if {
	some finding in limited({"address_limit": "max.connections.per.ip", "address_limit_exceeded": true})
	finding.severity == "error"
}

test_limit_per_address_ignores_no_limit if count(limited({})) == 0

test_limit_per_address_ignores_pod_outside_mesh if {
	count(limited({"address_limit": "max.connections.per.ip", "in_mesh": "no"})) == 0
	count(limited({"address_limit": "max.connections.per.ip", "in_mesh": "unknown"})) == 0
}
