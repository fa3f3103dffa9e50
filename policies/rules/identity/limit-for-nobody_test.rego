package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

limit_for_nobody_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.client_limit, facts)
	finding.rule == "identity/limit-for-nobody"
}

test_limit_for_nobody_reports_absent_client if {
	some finding in limit_for_nobody_findings({"client": "payments/chekout", "client_exists": "no"})
	contains(finding.message, "payments/chekout")
}

test_limit_for_nobody_ignores_existing_client if {
	count(limit_for_nobody_findings({})) == 0
}

test_limit_for_nobody_ignores_unknown_client if {
	count(limit_for_nobody_findings({"client_exists": "unknown"})) == 0
}
