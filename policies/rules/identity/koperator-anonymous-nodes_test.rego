package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

test_koperator_nodes_that_the_authorizer_denies if {
	some finding in identity.findings with input as object.union(clean.koperator_node_listener, {"anonymous_denied": true})
	finding.rule == "identity/koperator-anonymous-nodes"
	contains(finding.message, "listener controller")
}

test_koperator_nodes_with_certificates if {
	count(identity.findings) == 0 with input as clean.koperator_node_listener
}
