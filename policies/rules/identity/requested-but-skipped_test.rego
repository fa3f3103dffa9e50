package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

test_requested_but_skipped_outage if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "skipped", "impact": "outage"})
	[[f.rule, object.get(f, "severity", "error")] | some f in findings] == [["identity/requested-but-skipped", "error"]]
}

test_requested_but_skipped_possible if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "skipped", "impact": "possible"})
	[[f.rule, object.get(f, "severity", "error")] | some f in findings] == [["identity/requested-but-skipped", "warning"]]
}

test_requested_but_skipped_unchecked if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "skipped", "impact": "unchecked"})
	[[f.rule, object.get(f, "severity", "error")] | some f in findings] == [["identity/requested-but-skipped", "info"]]
}
