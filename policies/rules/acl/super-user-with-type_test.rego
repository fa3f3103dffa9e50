package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

super_user_with_type_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_super_user, facts)
	finding.rule == "acl/super-user-with-type"
}

test_super_user_with_type_reports_prefixed_name if {
	some finding in super_user_with_type_findings({"super_user": "User:alice", "super_user_has_type": true})
	contains(finding.message, "User:User:alice")
}

test_super_user_with_type_ignores_plain_name if {
	count(super_user_with_type_findings({})) == 0
}
