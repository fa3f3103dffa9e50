package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

pattern_is_a_filter_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/pattern-is-a-filter"
}

test_pattern_is_a_filter_reports_filter if {
	count(pattern_is_a_filter_findings({"pattern": "filter"})) == 1
}

test_pattern_is_a_filter_ignores_literal_and_prefixed if {
	count(pattern_is_a_filter_findings({})) == 0
	count(pattern_is_a_filter_findings({"pattern": "prefixed"})) == 0
}
