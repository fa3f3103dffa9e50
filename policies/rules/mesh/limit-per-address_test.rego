package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

limit_per_address_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/limit-per-address"
}

test_limit_per_address_reports_limit if {
	some finding in limit_per_address_findings({"address_limit": "max.connections.per.ip"})
	contains(finding.message, "max.connections.per.ip applies to all clients combined")
}

test_limit_per_address_is_error_when_nodes_are_locked_out if {
	some finding in limit_per_address_findings({"address_limit": "max.connections.per.ip", "address_limit_exceeded": true})
	finding.severity == "error"
}

test_limit_per_address_ignores_no_limit if count(limit_per_address_findings({})) == 0

test_limit_per_address_ignores_pod_outside_mesh if {
	count(limit_per_address_findings({"address_limit": "max.connections.per.ip", "in_mesh": "no"})) == 0
	count(limit_per_address_findings({"address_limit": "max.connections.per.ip", "in_mesh": "unknown"})) == 0
}
