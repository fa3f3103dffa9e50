package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

nodes_without_identity_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/nodes-without-identity"
}

test_nodes_without_identity_reports_plaintext_nodes if {
	some finding in nodes_without_identity_findings({"nodes_known": "no", "super_user_spiffe": ""})
	startswith(finding.message, "ACLs are enabled")
}

test_nodes_without_identity_reports_unset_super_users if {
	count(nodes_without_identity_findings({"nodes_known": "no", "super_user_spiffe": "", "super_users": "absent"})) == 1
}

test_nodes_without_identity_ignores_unknown_super_users if {
	count(nodes_without_identity_findings({"nodes_known": "no", "super_user_spiffe": "", "super_users": "unknown"})) == 0
}

test_nodes_without_identity_ignores_anonymous_super_user if {
	count(nodes_without_identity_findings({"nodes_known": "no", "super_user_spiffe": "", "super_users_anonymous": true})) == 0
}

test_nodes_without_identity_ignores_allow_everyone_with_one_voter if {
	count(nodes_without_identity_findings({"nodes_known": "no", "controllers_known": "no", "super_user_spiffe": "", "allow_everyone": "yes", "voters": 1})) == 0
}

test_nodes_without_identity_reports_allow_everyone_with_several_voters if {
	some finding in nodes_without_identity_findings({"nodes_known": "no", "controllers_known": "no", "super_user_spiffe": "", "allow_everyone": "yes"})
	startswith(finding.message, "controllers")
}

test_nodes_without_identity_ignores_allow_everyone_with_authenticated_controllers if {
	count(nodes_without_identity_findings({"nodes_known": "no", "super_user_spiffe": "", "allow_everyone": "yes"})) == 0
}

test_nodes_without_identity_defers_to_unknowable_super_user if {
	count(nodes_without_identity_findings({"nodes_known": "no"})) == 0
}

test_nodes_without_identity_ignores_zookeeper if {
	count(nodes_without_identity_findings({"nodes_known": "no", "super_user_spiffe": "", "authorizer": "kafka.security.authorizer.AclAuthorizer"})) == 0
}

test_nodes_without_identity_ignores_authenticated_nodes if {
	count(nodes_without_identity_findings({"super_user_spiffe": ""})) == 0
}
