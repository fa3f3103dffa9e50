package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

broad_role_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.kafka_rule, facts)
	finding.rule == "acl/broad-role"
}

test_broad_role_reports if {
	some finding in broad_role_findings({"administration": "Alter", "changes_all": "Write"})
	contains(finding.message, "Alter on the cluster")
}

test_broad_role_reports_all_topics if {
	some finding in broad_role_findings({"changes_all": "Write"})
	contains(finding.message, "Write on all topics")
}

test_broad_role_ignores_others if {
	count(broad_role_findings({})) == 0
	count(broad_role_findings({"changes_all": "Write", "in_cluster_role": true})) == 0
}
