package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

authorizer_of_another_mode_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/authorizer-of-another-mode"
}

test_authorizer_of_another_mode_reports_acl_authorizer_on_kraft if {
	count(authorizer_of_another_mode_findings({"authorizer": "kafka.security.authorizer.AclAuthorizer"})) == 1
}

test_authorizer_of_another_mode_reports_standard_authorizer_on_zookeeper if {
	count(authorizer_of_another_mode_findings({"coordination": "zookeeper"})) == 1
}

test_authorizer_of_another_mode_reports_removed_class if {
	some finding in authorizer_of_another_mode_findings({"authorizer": "kafka.security.auth.SimpleAclAuthorizer"})
	contains(finding.message, "Kafka 4.1.0")
}

test_authorizer_of_another_mode_ignores_class_before_removal if {
	count(authorizer_of_another_mode_findings({"authorizer": "kafka.security.auth.SimpleAclAuthorizer", "simple_acl_authorizer_gone": false, "coordination": "zookeeper"})) == 0
}

test_authorizer_of_another_mode_ignores_unknown_mode if {
	count(authorizer_of_another_mode_findings({"coordination": "unknown"})) == 0
	count(authorizer_of_another_mode_findings({"authorizer": "kafka.security.authorizer.AclAuthorizer", "coordination": "unknown"})) == 0
}

test_authorizer_of_another_mode_ignores_matching_authorizer if {
	count(authorizer_of_another_mode_findings({})) == 0
	count(authorizer_of_another_mode_findings({"authorizer": "kafka.security.authorizer.AclAuthorizer", "coordination": "zookeeper"})) == 0
}
