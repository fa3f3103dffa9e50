package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

unknowable_super_user_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/unknowable-super-user"
}

test_unknowable_super_user_reports_plaintext_listeners if {
	some finding in unknowable_super_user_findings({"clients_known_by": "nothing"})
	contains(finding.message, "spiffe://cluster.local/ns/kafka/sa/kafka")
}

test_unknowable_super_user_ignores_principal_builder if {
	count(unknowable_super_user_findings({"clients_known_by": "nothing", "principal_builder": "a.B"})) == 0
}

test_unknowable_super_user_ignores_tls_or_sasl if {
	count(unknowable_super_user_findings({"clients_known_by": "certificate"})) == 0
	count(unknowable_super_user_findings({"clients_known_by": "password"})) == 0
	count(unknowable_super_user_findings({"clients_known_by": "unknown"})) == 0
}

test_unknowable_super_user_ignores_other_principals if {
	count(unknowable_super_user_findings({"clients_known_by": "nothing", "super_user_spiffe": ""})) == 0
}

test_unknowable_super_user_ignores_no_authorizer if {
	count(unknowable_super_user_findings({"clients_known_by": "nothing", "authorizer": ""})) == 0
	count(unknowable_super_user_findings({"clients_known_by": "nothing", "authorizer": "unknown"})) == 0
}
