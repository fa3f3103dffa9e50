package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

consumer_without_group_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_user, facts)
	finding.rule == "acl/consumer-without-group"
}

test_consumer_without_group_reports_missing_group_acl if {
	count(consumer_without_group_findings({"reads_without_group": true})) == 1
}

test_consumer_without_group_ignores_other_users if {
	count(consumer_without_group_findings({})) == 0
}
