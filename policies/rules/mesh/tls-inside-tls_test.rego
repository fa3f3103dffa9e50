package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

tls_inside_tls_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/tls-inside-tls"
}

test_tls_inside_tls_reports_proxied_tls if {
	some finding in tls_inside_tls_findings({"tls_inside": 9093})
	contains(finding.message, "port 9093 of kafka")
}

test_tls_inside_tls_ignores_plaintext_or_excluded_port if count(tls_inside_tls_findings({})) == 0

test_tls_inside_tls_ignores_pod_outside_mesh if {
	count(tls_inside_tls_findings({"tls_inside": 9093, "in_mesh": "no"})) == 0
	count(tls_inside_tls_findings({"tls_inside": 9093, "in_mesh": "unknown"})) == 0
}

test_tls_inside_tls_defers_to_hostname_check if count(tls_inside_tls_findings({"tls_inside": 2888, "quorum_checks_names": "yes"})) == 0

test_tls_inside_tls_reports_ambient_pod if {
	count(tls_inside_tls_findings(object.union(clean.ambient, {"tls_inside": 2888, "quorum_checks_names": "yes"}))) == 1
}
