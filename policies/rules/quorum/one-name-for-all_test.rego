package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

test_one_name_for_all_reports_shared_hostname if {
	some finding in quorum.findings with input as object.union(clean.broker, {"subject": "connect", "shares_name": true, "shared_name": "connect"})
	finding.rule == "quorum/one-name-for-all"
	contains(finding.message, "advertise connect, which can resolve to any of them")
}
