package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

reader(facts) := {finding |
	base := {"operation": "Read", "resource_name": "*", "scope": "all", "other_namespace": "shop"}
	some finding in acl.findings with input as object.union_n([clean.acl, base, facts])
	finding.rule == "acl/read-all-from-another-namespace"
}

test_read_all_from_another_namespace_reports_wildcard_read if {
	some finding in reader({})
	contains(finding.message, "from namespace shop")
}

test_read_all_from_another_namespace_ignores_same_namespace if count(reader({"other_namespace": ""})) == 0

test_read_all_from_another_namespace_ignores_single_topic if count(reader({"scope": "narrow"})) == 0

test_read_all_from_another_namespace_ignores_groups if count(reader({"resource": "group"})) == 0
