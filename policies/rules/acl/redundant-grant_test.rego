package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

redundant_grant_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/redundant-grant"
}

test_redundant_grant_reports_covered_acl if {
	some finding in redundant_grant_findings({"void_by": "allow", "void_operations": "Read, Describe"})
	endswith(finding.message, "already allows Read, Describe on topic orders")
}

test_redundant_grant_reports_duplicate if {
	some finding in redundant_grant_findings({"void_by": "allow", "void_operations": "Read", "written_twice": true})
	finding.message == "this principal is granted Read on topic orders twice"
}

test_redundant_grant_reports_grant_once if {
	count(redundant_grant_findings({"void_by": "allow"})) == 0
	count(redundant_grant_findings({"void_by": "allow", "written_twice": true})) == 0
}

test_redundant_grant_ignores_other_acls if {
	count(redundant_grant_findings({})) == 0
	count(redundant_grant_findings({"void_by": "deny", "void_operations": "Read"})) == 0
}
