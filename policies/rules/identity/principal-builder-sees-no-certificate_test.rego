package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

principal_builder_sees_no_certificate_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/principal-builder-sees-no-certificate"
}

test_principal_builder_sees_no_certificate_reports_no_tls_listener if {
	count(principal_builder_sees_no_certificate_findings({"principal_builder_reads_certificate": true, "principal_builder_serde": "yes", "clients_known_by": "nothing"})) == 1
	count(principal_builder_sees_no_certificate_findings({"principal_builder_reads_certificate": true, "principal_builder_serde": "yes", "clients_known_by": "password"})) == 1
}

test_principal_builder_sees_no_certificate_ignores_tls_listener if {
	count(principal_builder_sees_no_certificate_findings({"principal_builder_reads_certificate": true, "principal_builder_serde": "yes", "clients_known_by": "certificate"})) == 0
}

test_principal_builder_sees_no_certificate_ignores_unknown_listeners if {
	count(principal_builder_sees_no_certificate_findings({"principal_builder_reads_certificate": true, "principal_builder_serde": "yes", "clients_known_by": "unknown"})) == 0
}

test_principal_builder_sees_no_certificate_reports_old_builder_on_old_broker if {
	count(principal_builder_sees_no_certificate_findings({"principal_builder_reads_certificate": true, "principal_builder_serde": "no", "clients_known_by": "nothing", "coordination": "zookeeper", "principal_serde_needed": ""})) == 1
}

test_principal_builder_sees_no_certificate_defers_to_startup_rules if {
	count(principal_builder_sees_no_certificate_findings({"principal_builder_reads_certificate": true, "principal_builder_serde": "no", "clients_known_by": "nothing"})) == 0
	count(principal_builder_sees_no_certificate_findings({"principal_builder_reads_certificate": true, "principal_builder_serde": "yes", "principal_builder_found": "no", "clients_known_by": "nothing"})) == 0
}

test_principal_builder_sees_no_certificate_ignores_other_builders if {
	count(principal_builder_sees_no_certificate_findings({"clients_known_by": "nothing"})) == 0
}
