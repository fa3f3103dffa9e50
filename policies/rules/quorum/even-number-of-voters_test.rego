package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

even_number_of_voters_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/even-number-of-voters"
}

test_even_number_of_voters_reports_even_count if {
	some finding in even_number_of_voters_findings({"voters": 4, "even_voters": true})
	finding.message == "a quorum of 4 voters tolerates no more failures than a quorum of 3"
}

test_even_number_of_voters_ignores_odd_or_unknown_count if count(even_number_of_voters_findings({"voters": 3})) == 0
