package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

mistaken(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/authorizer-of-another-mode"
}

test_authorizer_of_another_mode_reports_acl_authorizer_on_kraft if {
	count(mistaken({"authorizer": "kafka.security.authorizer.AclAuthorizer"})) == 1
}

test_authorizer_of_another_mode_reports_standard_authorizer_on_zookeeper if {
	count(mistaken({"coordination": "zookeeper"})) == 1
}

test_authorizer_of_another_mode_reports_removed_class if {
	some finding in mistaken({"authorizer": "kafka.security.auth.SimpleAclAuthorizer"})
	contains(finding.message, "Kafka 4.1.0")
}

test_authorizer_of_another_mode_ignores_class_before_removal if {
	count(mistaken({"authorizer": "kafka.security.auth.SimpleAclAuthorizer", "simple_acl_authorizer_gone": false, "coordination": "zookeeper"})) == 0
}

test_authorizer_of_another_mode_ignores_unknown_mode if {
	count(mistaken({"coordination": "unknown"})) == 0
	count(mistaken({"authorizer": "kafka.security.authorizer.AclAuthorizer", "coordination": "unknown"})) == 0
}

test_authorizer_of_another_mode_ignores_matching_authorizer if {
	count(mistaken({})) == 0
	count(mistaken({"authorizer": "kafka.security.authorizer.AclAuthorizer", "coordination": "zookeeper"})) == 0
}
