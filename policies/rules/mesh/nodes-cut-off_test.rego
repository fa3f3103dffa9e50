package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_nodes_that_a_policy_denies if {
	found := mesh.findings with input as object.union(clean.connection, {"client_kind": "node", "cut_off": true})
	{finding.rule | some finding in found} == {"mesh/nodes-cut-off"}
}

test_nodes_that_another_policy_may_allow if {
	found := mesh.findings with input as object.union(clean.connection, {"client_kind": "node", "depends_on": "policies"})
	[finding.severity | some finding in found] == ["warning"]
}

test_nodes_that_connect if {
	count(mesh.findings) == 0 with input as object.union(clean.connection, {"client_kind": "node"})
}

test_nodes_that_may_have_sidecars if {
	found := mesh.findings with input as object.union(clean.connection, {"client_kind": "node", "depends_on": "sidecars"})
	[finding.severity | some finding in found] == ["warning"]
}
