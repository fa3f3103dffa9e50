package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

service_port_without_protocol_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.service_port, facts)
	finding.rule == "mesh/service-port-without-protocol"
}

sniffed_port_findings(facts) := service_port_without_protocol_findings(object.union({"protocol": "sniffed", "protocol_kind": "sniffed", "protocol_word": "broker"}, facts))

test_service_port_without_protocol_reports_undeclared_protocol if {
	some finding in sniffed_port_findings({})
	not finding.severity
	contains(finding.message, "port 9092: neither its name nor appProtocol declares one")
	count(sniffed_port_findings({"serves": "zookeeper", "mtls": "unknown"})) == 1
}

test_service_port_without_protocol_ignores_declared_protocol if count(service_port_without_protocol_findings({})) == 0

test_service_port_without_protocol_ignores_other_services if {
	count(sniffed_port_findings({"serves": ""})) == 0
	count(sniffed_port_findings({"serves": "http"})) == 0
}

test_service_port_without_protocol_only_applies_to_client_sidecars if {
	some finding in mesh.findings with input as object.union(clean.connection, {"protocol_kind": "sniffed", "protocol": "sniffed", "port": 9092})
	finding.rule == "mesh/service-port-without-protocol"
}

test_service_port_without_protocol_ignores_pod_outside_mesh if count(sniffed_port_findings({"in_mesh": "no"})) == 0

test_service_port_without_protocol_needs_a_sign_of_istio if count(sniffed_port_findings({"in_mesh": "unknown", "istio_seen": false})) == 0
