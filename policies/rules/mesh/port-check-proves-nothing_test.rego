package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_port_check_proves_nothing_reports_check_through_sidecar if {
	some finding in mesh.findings with input as object.union(clean.dial, {"only_connects": true})
	finding.rule == "mesh/port-check-proves-nothing"
	not finding.severity
}

test_port_check_proves_nothing_is_info_for_unknown_sidecar if {
	some finding in mesh.findings with input as object.union(clean.dial, {"only_connects": true, "proxy": "unknown"})
	finding.rule == "mesh/port-check-proves-nothing"
	finding.severity == "info"
}

test_port_check_proves_nothing_ignores_check_before_sidecar if {
	count(mesh.findings) == 0 with input as object.union(clean.dial, {"only_connects": true, "proxy": "absent"})
}

test_port_check_proves_nothing_ignores_protocol_request if {
	count(mesh.findings) == 0 with input as clean.dial
}

test_port_check_proves_nothing_reports_init_container_in_ambient_mode if {
	some finding in mesh.findings with input as object.union_n([clean.dial, clean.ambient, {"only_connects": true, "proxy": "unknown"}])
	contains(finding.message, "ztunnel accepts")
	not finding.severity
}
