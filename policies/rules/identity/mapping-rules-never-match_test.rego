package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

mapping_rules_never_match_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/mapping-rules-never-match"
}

test_mapping_rules_never_match_reports_no_tls_listener if {
	count(mapping_rules_never_match_findings({"mapping_rules": true, "clients_known_by": "nothing"})) == 1
	count(mapping_rules_never_match_findings({"mapping_rules": true, "clients_known_by": "password"})) == 1
}

test_mapping_rules_never_match_reports_mesh_certificates if {
	some finding in mapping_rules_never_match_findings({"mapping_rules": true, "key_store_from_mesh": true, "clients_known_by": "certificate"})
	contains(finding.message, "empty subject")
}

test_mapping_rules_never_match_ignores_certificates_with_subjects if {
	count(mapping_rules_never_match_findings({"mapping_rules": true, "clients_known_by": "certificate"})) == 0
}

test_mapping_rules_never_match_ignores_unknown_listeners if {
	count(mapping_rules_never_match_findings({"mapping_rules": true, "clients_known_by": "unknown"})) == 0
}

test_mapping_rules_never_match_ignores_unset_rules if {
	count(mapping_rules_never_match_findings({"clients_known_by": "nothing"})) == 0
	count(mapping_rules_never_match_findings({"key_store_from_mesh": true, "clients_known_by": "certificate"})) == 0
}
