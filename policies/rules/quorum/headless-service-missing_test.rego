package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

headless_service_missing_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/headless-service-missing"
}

test_headless_service_missing_reports_absent_service if {
	some finding in headless_service_missing_findings({"lacks_service": true})
	contains(finding.message, "zookeeper pods have no DNS names")
}

test_headless_service_missing_ignores_existing_or_unknown_service if count(headless_service_missing_findings({})) == 0
