package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

reserved_port_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/reserved-port"
}

test_reserved_port_reports_istio_port if {
	some finding in reserved_port_findings({"takes_reserved_port": true, "reserved_port": 15020})
	startswith(finding.message, "port 15020 is reserved by Istio")
}

test_reserved_port_ignores_other_ports if count(reserved_port_findings({})) == 0

test_reserved_port_ignores_pod_outside_mesh if count(reserved_port_findings({"takes_reserved_port": true, "in_mesh": "no"})) == 0

test_reserved_port_names_ztunnel_in_ambient_mode if {
	some finding in reserved_port_findings(object.union(clean.ambient, {"takes_reserved_port": true, "reserved_port": 15008}))
	contains(finding.message, "kafka and ztunnel")
}
