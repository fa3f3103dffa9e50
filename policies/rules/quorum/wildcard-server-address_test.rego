package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

wildcard_server_address_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/wildcard-server-address"
}

test_wildcard_server_address_reports_affected_versions if {
	some finding in wildcard_server_address_findings({"wildcard_server": true, "dials_sent_address": true, "zookeeper_version": "3.5.0"})
	contains(finding.message, "ZooKeeper 3.5.0")
}

test_wildcard_server_address_ignores_other_versions if count(wildcard_server_address_findings({"wildcard_server": true})) == 0

test_wildcard_server_address_reports_quorum_of_two if {
	some finding in wildcard_server_address_findings({"wildcard_server": true, "quorum_size": 2})
	contains(finding.message, "a quorum of 2")
	count(wildcard_server_address_findings({"wildcard_server": true, "quorum_size": 1})) == 1
}

test_wildcard_server_address_ignores_unknown_size if count(wildcard_server_address_findings({"wildcard_server": true, "quorum_size": 0})) == 0

test_wildcard_server_address_ignores_hostnames if {
	count(wildcard_server_address_findings({"dials_sent_address": true})) == 0
	count(wildcard_server_address_findings({"quorum_size": 2})) == 0
}
