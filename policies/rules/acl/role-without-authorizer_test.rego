package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

role_without_authorizer_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.kafka_rule, facts)
	finding.rule == "acl/role-without-authorizer"
}

test_role_without_authorizer_reports if {
	some finding in role_without_authorizer_findings({"unenforced": true, "open_brokers": "Kafka a/b"})
	contains(finding.message, "Kafka a/b")
}

test_role_without_authorizer_ignores_other_clusters if {
	count(role_without_authorizer_findings({})) == 0
}
