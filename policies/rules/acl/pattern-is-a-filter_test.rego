package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

filtering(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/pattern-is-a-filter"
}

test_pattern_is_a_filter_reports_filter if {
	count(filtering({"pattern": "filter"})) == 1
}

test_pattern_is_a_filter_ignores_literal_and_prefixed if {
	count(filtering({})) == 0
	count(filtering({"pattern": "prefixed"})) == 0
}
