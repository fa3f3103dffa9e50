package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

test_would_be_lost_outage if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "lost", "impact": "outage"})
	[[f.rule, object.get(f, "severity", "error")] | some f in findings] == [["identity/would-be-lost", "error"]]
}

test_would_be_lost_possible if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "lost", "impact": "possible"})
	[[f.rule, object.get(f, "severity", "error")] | some f in findings] == [["identity/would-be-lost", "warning"]]
}
