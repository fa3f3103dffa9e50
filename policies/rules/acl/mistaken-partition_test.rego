package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

mistaken_partition_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/mistaken-partition"
}

test_mistaken_partition_reports if {
	some finding in mistaken_partition_findings({"partition_mistaken": true, "partition_mistake": "no partition"})
	finding.message == "no partition"
}

test_mistaken_partition_ignores_others if {
	count(mistaken_partition_findings({})) == 0
}
