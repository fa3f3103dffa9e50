package sluice.versions_test

import data.sluice.clean
import data.sluice.versions

old_broker_protocol_findings(why) := {finding |
	some finding in versions.findings with input as object.union(clean.broker, {"old_protocol": why, "old_protocol_version": "2.8"})
	finding.rule == "versions/old-broker-protocol"
}

test_old_broker_protocol_is_error_during_migration if {
	some finding in old_broker_protocol_findings("start")
	finding.severity == "error"
}

test_old_broker_protocol_reports_old_protocol if {
	some finding in old_broker_protocol_findings("migration")
	contains(finding.message, "KRaft")
}

test_old_broker_protocol_reports_old_message_format if {
	some finding in old_broker_protocol_findings("clients")
	contains(finding.message, "clients that Kafka 4 rejects")
}

test_old_broker_protocol_ignores_current_protocol if {
	count(old_broker_protocol_findings("")) == 0
}
