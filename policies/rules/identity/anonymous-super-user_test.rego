package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

anonymous_super_user_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/anonymous-super-user"
}

test_anonymous_super_user_reports_entry if {
	some finding in anonymous_super_user_findings({"super_users_anonymous": true})
	finding.fact == "super_users_anonymous"
}

test_anonymous_super_user_reports_unknown_authorizer if {
	count(anonymous_super_user_findings({"super_users_anonymous": true, "authorizer": "unknown"})) == 1
}

test_anonymous_super_user_ignores_no_authorizer if {
	count(anonymous_super_user_findings({"super_users_anonymous": true, "authorizer": ""})) == 0
}

test_anonymous_super_user_ignores_named_super_users if count(anonymous_super_user_findings({})) == 0

test_anonymous_super_user_only_removes_unneeded_entry if {
	some kept in anonymous_super_user_findings({"super_users_anonymous": true})
	not kept.fix
	some removed in anonymous_super_user_findings({"super_users_anonymous": true, "anonymous_removable": true})
	removed.fix.set == null
}
