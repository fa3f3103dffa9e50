package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

service_port_wrong_protocol_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.service_port, facts)
	finding.rule == "mesh/service-port-wrong-protocol"
}

test_service_port_wrong_protocol_reports_http if {
	some finding in service_port_wrong_protocol_findings({"protocol": "grpc", "protocol_kind": "http", "protocol_word": "grpc-kafka"})
	not finding.severity
	finding.message == "\"grpc-kafka\" makes Istio treat port 9092 as grpc, but it serves kafka"
}

test_service_port_wrong_protocol_ignores_tls if {
	count(service_port_wrong_protocol_findings({"protocol": "tls", "protocol_kind": "tls"})) == 0
}

test_service_port_wrong_protocol_warns_on_database if {
	some finding in service_port_wrong_protocol_findings({"protocol": "mongo", "protocol_kind": "database"})
	finding.severity == "warning"
}

test_service_port_wrong_protocol_ignores_tcp if count(service_port_wrong_protocol_findings({})) == 0

test_service_port_wrong_protocol_ignores_http_or_unknown_server if {
	every serves in {"", "http"} {
		count(service_port_wrong_protocol_findings({"protocol_kind": "http", "serves": serves})) == 0
		count(service_port_wrong_protocol_findings({"protocol_kind": "database", "serves": serves})) == 0
	}
}

test_service_port_wrong_protocol_ignores_pod_outside_mesh if {
	every kind in {"http", "database"} {
		count(service_port_wrong_protocol_findings({"protocol_kind": kind, "in_mesh": "no"})) == 0
	}
}
