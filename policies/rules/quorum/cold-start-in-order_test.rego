package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

cold_start_in_order_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.broker, facts)
	finding.rule == "quorum/cold-start-in-order"
}

test_cold_start_in_order_reports_deadlock if {
	count(cold_start_in_order_findings({"ordered_start": true, "ready_needs_quorum": true})) == 1
}

test_cold_start_in_order_requires_both_conditions if {
	count(cold_start_in_order_findings({"ordered_start": true})) == 0
	count(cold_start_in_order_findings({"ready_needs_quorum": true})) == 0
}
