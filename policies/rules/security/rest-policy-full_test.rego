package sluice.security_test

import data.sluice.clean
import data.sluice.security

full_policies(facts) := {finding |
	some finding in security.findings with input as object.union(clean.rest_api, facts)
	finding.rule == "security/rest-policy-full"
}

test_policy_at_80_percent_reports if {
	some finding in full_policies({"rest_policy_fill": 80})
	contains(finding.message, "uses 80% of its capacity, and takes no new grants")
}

test_full_policy_counts_its_refused_bindings if {
	some finding in full_policies({"rest_policy_fill": 100, "rest_policy_refused": 3, "rest_policy_old": true})
	contains(finding.message, "no room for 3 of the RoleBindings; it has the format of Sluice 0.3")
}

test_policy_with_room_passes if {
	count(full_policies({"rest_policy_fill": 79})) == 0
	count(full_policies({"rest_policy_fill": 0, "rest_protection": "unknown"})) == 0
}
