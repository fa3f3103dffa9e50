package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

no_account_super_user_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.roles_cluster, facts)
	finding.rule == "acl/no-account-super-user"
}

test_no_account_super_user_reports if {
	count(no_account_super_user_findings({"account_super_user": "no"})) == 1
}

test_no_account_super_user_ignores_present_and_unknown if {
	count(no_account_super_user_findings({})) == 0
	count(no_account_super_user_findings({"account_super_user": "unknown"})) == 0
}
