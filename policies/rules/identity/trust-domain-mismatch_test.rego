package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

test_trust_domain_mismatch_outage if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "trust-domain", "impact": "outage"})
	[[f.rule, object.get(f, "severity", "error")] | some f in findings] == [["identity/trust-domain-mismatch", "error"]]
}
