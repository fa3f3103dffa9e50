package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

partition_acls_off_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/partition-acls-off"
}

test_partition_acls_off_reports if {
	some finding in partition_acls_off_findings({"partitions": "orders#3", "partition_acls": "off"})
	contains(finding.message, "orders#3")
	not finding.severity
}

test_partition_acls_off_warns_of_a_mixed_cluster if {
	some finding in partition_acls_off_findings({"partition_acls": "some"})
	finding.severity == "warning"
}

test_partition_acls_off_is_info_if_unknown if {
	some finding in partition_acls_off_findings({"partition_acls": "unknown"})
	finding.severity == "info"
}

test_partition_acls_off_ignores_others if {
	count(partition_acls_off_findings({})) == 0
	count(partition_acls_off_findings({"partition_acls": "on"})) == 0
}
