package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

host_port_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/host-port"
}

test_host_port_reports_strict_port if {
	some finding in host_port_findings({"host_port": 30092, "host_port_mtls": "strict"})
	contains(finding.message, "hostPort 30092")
}

test_host_port_ignores_permissive_port if {
	count(host_port_findings({"host_port": 30092, "host_port_mtls": "permissive"})) == 0
	count(host_port_findings({"host_port": 30092, "host_port_mtls": "unknown"})) == 0
}

test_host_port_defers_to_open_listener if {
	count(host_port_findings({"host_port_mtls": "strict", "open_listener": "PLAINTEXT"})) == 0
}

test_host_port_ignores_no_host_port if count(host_port_findings({})) == 0

test_host_port_ignores_pod_outside_mesh if count(host_port_findings({"host_port_mtls": "strict", "in_mesh": "no"})) == 0

test_host_port_reports_ambient_pod if {
	count(host_port_findings(object.union(clean.ambient, {"host_port_mtls": "strict"}))) == 1
}
