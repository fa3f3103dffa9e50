package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

clients_without_mtls_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(
		clean.service,
		object.union({"clients_refused": true, "plain_by": "PeerAuthentication default", "client_tls": "none"}, facts),
	)
	finding.rule == "mesh/clients-without-mtls"
}

test_clients_without_mtls_reports_plaintext_clients if {
	found := clients_without_mtls_findings({})
	count(found) == 1
	some finding in found
	not finding.severity
	contains(finding.message, "Service kafka-headless send plaintext because of PeerAuthentication default")
}

test_clients_without_mtls_warns_when_rule_may_exist if {
	found := clients_without_mtls_findings({"client_tls": "unknown"})
	count(found) == 1
	some finding in found
	finding.severity == "warning"
}

test_clients_without_mtls_fixes_missing_rule if {
	found := clients_without_mtls_findings({"client_tls": "unknown", "lacks_destination_rule": true})
	count(found) == 1
	some finding in found
	not finding.severity
	finding.fix.fact == "lacks_destination_rule"
}

test_clients_without_mtls_ignores_mtls_clients if {
	count(clients_without_mtls_findings({"clients_refused": false})) == 0
	count(clients_without_mtls_findings({"clients_refused": false, "client_tls": "unknown", "lacks_destination_rule": true})) == 0
}

test_clients_without_mtls_ignores_pods_outside_mesh if {
	count(clients_without_mtls_findings({"in_mesh": "no"})) == 0
	count(clients_without_mtls_findings({"in_mesh": "no", "client_tls": "unknown"})) == 0
}

test_clients_without_mtls_advises_permissive_while_a_sidecar_is_missing if {
	every tls in {"none", "unknown"} {
		found := clients_without_mtls_findings({"client_tls": tls, "some_without_sidecar": "yes", "lacks_destination_rule": true})
		count(found) == 1
		some finding in found
		contains(finding.message, "PERMISSIVE")
		not finding.fix
	}
}
