package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

no_authorizer_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/no-authorizer"
}

test_no_authorizer_reports_super_users if {
	count(no_authorizer_findings({"authorizer": ""})) == 1
}

test_no_authorizer_ignores_unset_super_users if {
	count(no_authorizer_findings({"authorizer": "", "super_users": "absent"})) == 0
	count(no_authorizer_findings({"authorizer": "", "super_users": "unknown"})) == 0
}

test_no_authorizer_ignores_unknown_authorizer if {
	count(no_authorizer_findings({"authorizer": "unknown"})) == 0
}

test_no_authorizer_ignores_allow_everyone if {
	count(no_authorizer_findings({"authorizer": "", "allow_everyone": "yes"})) == 0
	count(no_authorizer_findings({"authorizer": "", "allow_everyone": "unknown"})) == 0
}

test_no_authorizer_ignores_principal_builder if {
	count(no_authorizer_findings({"authorizer": "", "principal_builder": "a.B"})) == 0
}

test_no_authorizer_ignores_configured_authorizer if {
	count(no_authorizer_findings({})) == 0
}
