package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

anonymous_access_widens_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.mesh_identity, facts)
	finding.rule == "identity/anonymous-access-widens"
}

test_a_step_that_widens_access_is_reported if {
	some finding in anonymous_access_widens_findings({"problem": "widened", "detail": "access widens"})
	finding.message == "access widens"
}

test_other_problems_do_not_widen_access if count(anonymous_access_widens_findings({"problem": "skipped"})) == 0
