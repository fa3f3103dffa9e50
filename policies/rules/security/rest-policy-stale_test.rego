package sluice.security_test

import data.sluice.clean
import data.sluice.security

stale_policies(facts) := {finding |
	some finding in security.findings with input as object.union(clean.rest_api, facts)
	finding.rule == "security/rest-policy-stale"
}

test_stale_policy_reports if {
	some finding in stale_policies({"rest_policy_stale": "print it again"})
	finding.message == "print it again"
}

test_current_or_unknown_policy_passes if {
	count(stale_policies({})) == 0
	count(stale_policies({"rest_protection": "unknown"})) == 0
}
