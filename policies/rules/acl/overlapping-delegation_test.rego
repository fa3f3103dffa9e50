package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

overlap_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.delegation, facts)
	finding.rule == "acl/overlapping-delegation"
}

test_overlap_reports if {
	some finding in overlap_findings({"sharing": "writable", "overlap": "a and b"})
	finding.message == "delegations overlap: a and b"
}

test_read_only_overlap_is_info if {
	some finding in overlap_findings({"sharing": "read-only", "overlap": "a and b"})
	finding.severity == "info"
}

test_overlap_ignores_a_single_owner if {
	count(overlap_findings({})) == 0
}
