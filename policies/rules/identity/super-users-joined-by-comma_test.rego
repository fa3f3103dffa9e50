package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

super_users_joined_by_comma_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/super-users-joined-by-comma"
}

test_super_users_joined_by_comma_reports_commas if {
	some finding in super_users_joined_by_comma_findings({"super_users_joined": "User:a,User:b"})
	contains(finding.message, "\"User:a,User:b\"")
}

test_super_users_joined_by_comma_ignores_no_authorizer if {
	count(super_users_joined_by_comma_findings({"super_users_joined": "User:a,User:b", "authorizer": ""})) == 0
}

test_super_users_joined_by_comma_ignores_semicolons if {
	count(super_users_joined_by_comma_findings({})) == 0
}
