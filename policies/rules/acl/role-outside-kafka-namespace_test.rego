package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

role_outside_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.kafka_rule, facts)
	finding.rule == "acl/role-outside-kafka-namespace"
}

test_role_outside_reports if {
	some finding in role_outside_findings({"in_kafka_namespace": "no", "reserved": "the verb grant"})
	contains(finding.message, "the verb grant only")
}

test_role_outside_ignores_others if {
	count(role_outside_findings({"in_kafka_namespace": "no"})) == 0
	count(role_outside_findings({"reserved": "the verb grant"})) == 0
	count(role_outside_findings({"in_kafka_namespace": "unknown", "reserved": "the verb grant"})) == 0
}
