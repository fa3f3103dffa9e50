package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

test_node_not_super_user_outage if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "super-user", "impact": "outage"})
	[[f.rule, object.get(f, "severity", "error")] | some f in findings] == [["identity/node-not-super-user", "error"]]
}

test_node_not_super_user_possible if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "super-user", "impact": "possible"})
	[[f.rule, object.get(f, "severity", "error")] | some f in findings] == [["identity/node-not-super-user", "warning"]]
}
