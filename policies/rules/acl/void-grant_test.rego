package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

void_grant_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/void-grant"
}

test_void_grant_reports_denied_permission if {
	some finding in void_grant_findings({"void_by": "deny", "void_operations": "Read, Write"})
	startswith(finding.message, "another ACL denies this principal Read, Write on topic orders")
}

test_void_grant_ignores_other_acls if {
	count(void_grant_findings({})) == 0
	count(void_grant_findings({"void_by": "deny"})) == 0
	count(void_grant_findings({"void_by": "allow", "void_operations": "Read"})) == 0
}
