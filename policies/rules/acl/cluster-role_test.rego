package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

cluster_role_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.kafka_rule, facts)
	finding.rule == "acl/cluster-role"
}

test_cluster_role_reports if {
	some finding in cluster_role_findings({"in_cluster_role": true})
	contains(finding.message, "use a Role")
}

test_cluster_role_ignores_others if count(cluster_role_findings({})) == 0
