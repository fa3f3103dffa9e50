package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

pod_ip_advertised_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/pod-ip-advertised"
}

strict_pod_ip_findings(facts) := pod_ip_advertised_findings(object.union({"advertised": "pod-ip", "advertised_mtls": "strict", "advertised_name": "PLAINTEXT"}, facts))

test_pod_ip_advertised_reports_pod_ip if {
	some finding in strict_pod_ip_findings({})
	not finding.severity
	startswith(finding.message, "kafka advertises its pod IP (PLAINTEXT)")
}

test_pod_ip_advertised_reports_kafka_streams if {
	some finding in mesh.findings with input as object.union(clean.streams, {"advertised": "pod-ip"})
	startswith(finding.message, "totals advertises its pod IP (APPLICATION_SERVER)")
}

test_pod_ip_advertised_reports_literal_ip if {
	some finding in strict_pod_ip_findings({"advertised": "ip"})
	contains(finding.message, "an IP address")
}

test_pod_ip_advertised_warns_on_node_ip if {
	some finding in strict_pod_ip_findings({"advertised": "host-ip"})
	finding.severity == "warning"
}

test_pod_ip_advertised_ignores_hostnames if count(pod_ip_advertised_findings({})) == 0

test_pod_ip_advertised_ignores_permissive_port if {
	every address in {"pod-ip", "ip", "host-ip"} {
		count(strict_pod_ip_findings({"advertised": address, "advertised_mtls": "permissive"})) == 0
		count(strict_pod_ip_findings({"advertised": address, "advertised_mtls": "unknown"})) == 0
	}
}

test_pod_ip_advertised_ignores_pod_outside_mesh if {
	every address in {"pod-ip", "ip", "host-ip"} {
		count(strict_pod_ip_findings({"advertised": address, "in_mesh": "no"})) == 0
	}
}

test_pod_ip_advertised_reports_only_node_ip_in_ambient_mode if {
	count(strict_pod_ip_findings(clean.ambient)) == 0
	count(strict_pod_ip_findings(object.union(clean.ambient, {"advertised": "host-ip"}))) == 1
}
