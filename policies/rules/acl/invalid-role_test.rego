package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

invalid_role_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.kafka_rule, facts)
	finding.rule == "acl/invalid-role"
}

test_invalid_role_reports if {
	some finding in invalid_role_findings({"invalid": "unknown verb"})
	contains(finding.message, "unknown verb")
}

test_invalid_role_ignores_others if {
	count(invalid_role_findings({})) == 0
	count(invalid_role_findings({"invalid": "unknown verb", "in_cluster_role": true})) == 0
}

test_invalid_role_warns_of_a_binding if {
	some finding in invalid_role_findings({"invalid": "Group devs is no principal", "source": "binding"})
	finding.severity == "warning"
}
