package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

not_spread_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/not-spread"
}

test_not_spread_reports_no_constraints if count(not_spread_findings({"spread": "no"})) == 1

test_not_spread_ignores_spread_or_single_pod if {
	count(not_spread_findings({"spread": "yes"})) == 0
	count(not_spread_findings({"spread": ""})) == 0
}
