package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

recreate_strategy_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.broker, facts)
	finding.rule == "quorum/recreate-strategy"
}

test_recreate_strategy_is_reported if {
	count(recreate_strategy_findings({"recreates_all": true})) == 1
}

test_recreate_strategy_accepts_other_strategies if {
	count(recreate_strategy_findings({})) == 0
}
