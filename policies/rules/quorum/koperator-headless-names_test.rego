package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

test_koperator_controllers_behind_a_headless_service if {
	some finding in quorum.findings with input as object.union(clean.koperator_node_listener, {"certificate_lacks_names": true})
	finding.rule == "quorum/koperator-headless-names"
}

test_koperator_controllers_with_a_service_each if {
	count(quorum.findings) == 0 with input as clean.koperator_node_listener
}
