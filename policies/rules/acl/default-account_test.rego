package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

test_default_account_reports_allow if {
	some finding in acl.findings with input as object.union(clean.acl, {"account": "default"})
	finding.rule == "acl/default-account"
}

test_default_account_ignores_deny if {
	count(acl.findings) == 0 with input as object.union(clean.acl, {"account": "default", "permission": "deny"})
}
