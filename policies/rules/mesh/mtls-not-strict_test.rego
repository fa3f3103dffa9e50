package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

mtls_not_strict_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/mtls-not-strict"
}

test_mtls_not_strict_reports_permissive if {
	some finding in mtls_not_strict_findings({"plain_mtls": "permissive"})
	not finding.severity
	contains(finding.message, "port 9092 of kafka")
}

test_mtls_not_strict_is_error_for_disable if {
	found := mtls_not_strict_findings({"plain_mtls": "disable"})
	count(found) == 1
	some finding in found
	finding.severity == "error"
}

test_mtls_not_strict_ignores_strict if count(mtls_not_strict_findings({})) == 0

test_mtls_not_strict_ignores_unknown_mode if {
	count(mtls_not_strict_findings({"plain_mtls": "unknown"})) == 0
	count(mtls_not_strict_findings({"plain_mtls": ""})) == 0
}

test_mtls_not_strict_ignores_pod_outside_mesh if {
	count(mtls_not_strict_findings({"plain_mtls": "permissive", "in_mesh": "no"})) == 0
	count(mtls_not_strict_findings({"plain_mtls": "disable", "in_mesh": "no"})) == 0
}

test_mtls_not_strict_reports_missing_policy if {
	some finding in mtls_not_strict_findings({"lacks_peer_authentication": true, "plain_mtls": "unknown"})
	not finding.severity
	contains(finding.message, "port 9092 of kafka accepts plaintext: no PeerAuthentication")
}

test_mtls_not_strict_is_info_with_application_tls if {
	some finding in mtls_not_strict_findings({"lacks_peer_authentication": true, "plain_mtls": ""})
	finding.severity == "info"
}

test_mtls_not_strict_reports_existing_policy_once if {
	count(mtls_not_strict_findings({"lacks_peer_authentication": true, "plain_mtls": "permissive"})) == 1
}

test_mtls_not_strict_reports_ambient_pod if {
	count(mtls_not_strict_findings(object.union(clean.ambient, {"plain_mtls": "permissive"}))) == 1
}
