package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

disruption_budget_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/disruption-budget"
}

test_disruption_budget_reports_no_budget if {
	some finding in disruption_budget_findings({"disruption_budget": "none"})
	contains(finding.message, "no PodDisruptionBudget")
}

test_disruption_budget_reports_blocking_budget if {
	some finding in disruption_budget_findings({"disruption_budget": "blocks"})
	contains(finding.message, "allows no evictions")
}

test_disruption_budget_reports_overlapping_budgets if {
	some finding in disruption_budget_findings({"disruption_budget": "several"})
	contains(finding.message, "one of several")
}

test_disruption_budget_reports_loss_of_majority if {
	some finding in disruption_budget_findings({"disruption_budget": "majority", "evicted_at_once": 2})
	finding.message == "this PodDisruptionBudget allows evicting 2 zookeeper pods at once, which leaves no majority of the 3 voters"
}

test_disruption_budget_ignores_valid_or_unknown_budget if {
	count(disruption_budget_findings({"disruption_budget": "some"})) == 0
	count(disruption_budget_findings({"disruption_budget": "unknown"})) == 0
}

test_disruption_budget_reports_budget_missing_from_manifests if {
	some finding in disruption_budget_findings({"disruption_budget": "unknown", "lacks_disruption_budget": true})
	contains(finding.message, "no PodDisruptionBudget")
}
