package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

gives_up_before_proxies_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.broker, facts)
	finding.rule == "quorum/gives-up-before-proxies"
}

test_gives_up_before_proxies_reports_short_timeout if {
	some finding in gives_up_before_proxies_findings({"gives_up_early": true, "patience_property": "zookeeper.connection.timeout.ms", "patience_ms": 6000})
	contains(finding.message, "only 6000 ms")
}

test_gives_up_before_proxies_ignores_pod_outside_mesh if count(gives_up_before_proxies_findings({"gives_up_early": true, "in_mesh": "no"})) == 0

test_gives_up_before_proxies_ignores_long_timeout if count(gives_up_before_proxies_findings({"patience_property": "initLimit", "patience_ms": 20000})) == 0
