package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

services_disagree_on_protocol_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.service_port, facts)
	finding.rule == "mesh/services-disagree-on-protocol"
}

conflicting_port_findings(facts) := services_disagree_on_protocol_findings(object.union({"serves": "http", "protocol": "http", "disagrees_with": "rest", "other_protocol": "tcp"}, facts))

test_services_disagree_on_protocol_reports_conflict if {
	some finding in conflicting_port_findings({})
	finding.message == "port 9092 is http here but tcp in Service rest: both target the same pod port, and the older Service takes precedence"
	count(conflicting_port_findings({"serves": ""})) == 1
}

test_services_disagree_on_protocol_ignores_kafka_port if {
	count(conflicting_port_findings({"serves": "kafka"})) == 0
	count(conflicting_port_findings({"serves": "zookeeper"})) == 0
}

test_services_disagree_on_protocol_ignores_matching_protocols if {
	count(conflicting_port_findings({"disagrees_with": ""})) == 0
	count(conflicting_port_findings({"disagrees_with": "", "serves": ""})) == 0
}

test_services_disagree_on_protocol_ignores_pod_outside_mesh if {
	count(conflicting_port_findings({"in_mesh": "no"})) == 0
	count(conflicting_port_findings({"in_mesh": "no", "serves": ""})) == 0
}
