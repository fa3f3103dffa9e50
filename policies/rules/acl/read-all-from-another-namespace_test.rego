package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

read_all_from_another_namespace_findings(facts) := {finding |
	base := {"operation": "Read", "resource_name": "*", "scope": "all", "other_namespace": "shop"}
	some finding in acl.findings with input as object.union_n([clean.acl, base, facts])
	finding.rule == "acl/read-all-from-another-namespace"
}

test_read_all_from_another_namespace_reports_wildcard_read if {
	some finding in read_all_from_another_namespace_findings({})
	contains(finding.message, "from namespace shop")
}

test_read_all_from_another_namespace_ignores_same_namespace if count(read_all_from_another_namespace_findings({"other_namespace": ""})) == 0

test_read_all_from_another_namespace_ignores_single_topic if count(read_all_from_another_namespace_findings({"scope": "narrow"})) == 0

test_read_all_from_another_namespace_ignores_groups if count(read_all_from_another_namespace_findings({"resource": "group"})) == 0
