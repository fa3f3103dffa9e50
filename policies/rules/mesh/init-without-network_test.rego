package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_init_without_network_reports_no_network if {
	some finding in mesh.findings with input as object.union(clean.dial, {"refused": "no-network", "proxy": "absent"})
	finding.rule == "mesh/init-without-network"
	contains(finding.message, "has no network to reach kafka:9092")
}

test_init_without_network_reports_plaintext_to_strict if {
	some finding in mesh.findings with input as object.union(clean.dial, {"refused": "plaintext", "proxy": "absent"})
	finding.rule == "mesh/init-without-network"
	contains(finding.message, "kafka:9092 accepts only mTLS")
}

test_init_without_network_ignores_reachable_target if {
	count(mesh.findings) == 0 with input as object.union(clean.dial, {"proxy": "absent"})
}

test_init_without_network_is_info_for_unknown_sidecar if {
	open := object.union(clean.dial, {"refused": "unless-native", "proxy": "unknown"})
	some finding in mesh.findings with input as open
	finding.rule == "mesh/init-without-network"
	finding.severity == "info"
	count(mesh.findings) == 0 with input as object.union(open, {"in_mesh": "unknown"})
}
