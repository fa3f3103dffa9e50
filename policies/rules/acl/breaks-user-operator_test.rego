package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

breaks_user_operator_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.kafka_rule, facts)
	finding.rule == "acl/breaks-user-operator"
}

test_breaks_user_operator_reports if {
	some finding in breaks_user_operator_findings({"breaks_user_operator": true, "unreadable": "CreateTokens on all users", "user_operator": "Kafka a/b"})
	contains(finding.message, "CreateTokens on all users")
	contains(finding.message, "Kafka a/b")
}

test_breaks_user_operator_ignores_other_clusters if {
	count(breaks_user_operator_findings({})) == 0
	count(breaks_user_operator_findings({"unreadable": "CreateTokens on all users"})) == 0
}
