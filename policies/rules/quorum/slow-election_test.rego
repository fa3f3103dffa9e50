package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

slow_election_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/slow-election"
}

test_slow_election_reports_missing_retry if {
	some finding in slow_election_findings({"lacks_election_retry": true})
	contains(finding.message, "zookeeper")
}

test_slow_election_ignores_existing_or_unknown_retry if count(slow_election_findings({})) == 0
