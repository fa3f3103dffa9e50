package sluice.versions_test

import data.sluice.clean
import data.sluice.versions

plugin_untested_findings(facts) := {finding |
	some finding in versions.findings with input as object.union(clean.broker, facts)
	finding.rule == "versions/plugin-untested"
}

test_an_untested_kafka_is_found if {
	some finding in plugin_untested_findings({"plugin_tested": "no", "kafka_version": "5.0.0"})
	contains(finding.message, "Kafka 5.0.0")
}

test_an_unknown_kafka_version_is_reported if {
	some finding in plugin_untested_findings({"plugin_tested": "unknown"})
	finding.severity == "info"
}

test_a_tested_kafka_is_fine if {
	count(plugin_untested_findings({})) == 0
}
