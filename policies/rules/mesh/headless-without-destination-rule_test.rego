package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

headless_without_destination_rule_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.service, facts)
	finding.rule == "mesh/headless-without-destination-rule"
}

test_headless_without_destination_rule_reports_missing_rule if {
	some finding in headless_without_destination_rule_findings({"client_tls": "none"})
	contains(finding.message, "send plaintext to the headless Service kafka-headless")
}

test_headless_without_destination_rule_reports_unknown_rule if {
	some finding in headless_without_destination_rule_findings({"client_tls": "unknown"})
	contains(finding.message, "was found")
}

test_headless_without_destination_rule_ignores_existing_rule if {
	count(headless_without_destination_rule_findings({})) == 0
	count(headless_without_destination_rule_findings({"client_tls": "disable"})) == 0
}

test_headless_without_destination_rule_ignores_cluster_ip if {
	count(headless_without_destination_rule_findings({"client_tls": "none", "headless": false})) == 0
	count(headless_without_destination_rule_findings({"client_tls": "unknown", "headless": false})) == 0
}

test_headless_without_destination_rule_ignores_permissive_pods if {
	count(headless_without_destination_rule_findings({"client_tls": "none", "mtls": "permissive"})) == 0
	count(headless_without_destination_rule_findings({"client_tls": "unknown", "mtls": "unknown"})) == 0
}

test_headless_without_destination_rule_defers_to_clients_without_mtls if {
	count(headless_without_destination_rule_findings({"client_tls": "none", "clients_refused": true})) == 0
	count(headless_without_destination_rule_findings({"client_tls": "unknown", "clients_refused": true})) == 0
	count(headless_without_destination_rule_findings({"lacks_destination_rule": true, "mtls": "unknown", "clients_refused": true})) == 0
}

test_headless_without_destination_rule_ignores_pods_outside_mesh if {
	count(headless_without_destination_rule_findings({"client_tls": "none", "in_mesh": "no"})) == 0
	count(headless_without_destination_rule_findings({"client_tls": "unknown", "in_mesh": "no"})) == 0
}

test_headless_without_destination_rule_is_info_for_permissive_pods if {
	some finding in headless_without_destination_rule_findings({"client_tls": "unknown", "lacks_destination_rule": true, "mtls": "permissive"})
	finding.severity == "info"
}

test_headless_without_destination_rule_reports_strict_pods_once if {
	found := headless_without_destination_rule_findings({"client_tls": "unknown", "lacks_destination_rule": true})
	count(found) == 1
	some finding in found
	not finding.severity
}

test_headless_without_destination_rule_advises_permissive_while_a_sidecar_is_missing if {
	every tls in {"none", "unknown"} {
		found := headless_without_destination_rule_findings({"client_tls": tls, "some_without_sidecar": "yes", "lacks_destination_rule": true})
		count(found) == 1
		some finding in found
		contains(finding.message, "PERMISSIVE")
		not finding.fix
	}
	count(headless_without_destination_rule_findings({"mtls": "permissive", "some_without_sidecar": "yes", "lacks_destination_rule": true})) == 0
}
