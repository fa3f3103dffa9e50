package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

test_invalid_config_gives_the_reason if {
	rejected := {"rejected_property": "node.id", "rejection": "node.id is negative; give each node its own number"}
	some finding in quorum.findings with input as object.union(clean.broker, rejected)
	finding.rule == "quorum/invalid-config"
	finding.message == "kafka cannot start: node.id is negative; give each node its own number"
}

test_invalid_config_only_warns_of_a_missing_id if {
	missing := {"rejected_property": "node.id", "rejection": "node.id is not set", "lacks_node_id": true}
	some finding in quorum.findings with input as object.union(clean.broker, missing)
	finding.rule == "quorum/invalid-config"
	finding.severity == "warning"
}
