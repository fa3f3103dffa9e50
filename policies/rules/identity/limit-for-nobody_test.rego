package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

limits_for_nobody(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.client_limit, facts)
	finding.rule == "identity/limit-for-nobody"
}

test_limit_for_nobody_reports_absent_client if {
	some finding in limits_for_nobody({"client": "payments/chekout", "client_exists": "no"})
	contains(finding.message, "payments/chekout")
}

test_limit_for_nobody_ignores_existing_client if {
	count(limits_for_nobody({})) == 0
}

test_limit_for_nobody_ignores_unknown_client if {
	count(limits_for_nobody({"client_exists": "unknown"})) == 0
}
