package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

some_without_rack_findings(facts) := [finding |
	some finding in quorum.findings with input as object.union(clean.broker, facts)
	finding.rule == "quorum/some-without-rack"
]

test_some_without_rack_reports_mixed_brokers if {
	[finding] := some_without_rack_findings({"without_rack": true, "racked_beside": "StatefulSet kafka-b"})
	contains(finding.message, "StatefulSet kafka-b")
}

test_some_without_rack_ignores_uniform_brokers if count(some_without_rack_findings({})) == 0
