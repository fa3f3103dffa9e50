package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

host_network_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/host-network"
}

test_host_network_reports_requested_injection if {
	count(host_network_findings({"host_network": true, "in_mesh": "no"})) == 1
}

test_host_network_ignores_no_injection if count(host_network_findings({"host_network": true, "injection_asked": false})) == 0

test_host_network_ignores_opted_out_pod if count(host_network_findings({"host_network": true, "opted_out": true})) == 0

test_host_network_ignores_pod_network if count(host_network_findings({})) == 0

test_host_network_reports_requested_enrollment if {
	some finding in host_network_findings(object.union(clean.no_mesh, {"host_network": true, "injection_asked": false, "ambient_label": "enrolls"}))
	contains(finding.message, "ambient mode")
}
