package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

super_user_without_cn_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_user, facts)
	finding.rule == "acl/super-user-without-cn"
}

test_super_user_without_cn_reports_bare_name if {
	some finding in super_user_without_cn_findings({"super_user_without_cn": "admin"})
	contains(finding.message, "CN=admin")
}

test_super_user_without_cn_ignores_other_users if {
	count(super_user_without_cn_findings({})) == 0
}
