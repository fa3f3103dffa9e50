package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

everyone_without_acl_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/everyone-without-acl"
}

test_everyone_without_acl_reports_enabled if {
	count(everyone_without_acl_findings({"allow_everyone": "yes"})) == 1
}

test_everyone_without_acl_ignores_no_authorizer if {
	count(everyone_without_acl_findings({"allow_everyone": "yes", "authorizer": ""})) == 0
}

test_everyone_without_acl_ignores_unknown_authorizer if {
	count(everyone_without_acl_findings({"allow_everyone": "yes", "authorizer": "unknown"})) == 0
}

test_everyone_without_acl_ignores_unknown_value if {
	count(everyone_without_acl_findings({"allow_everyone": "unknown"})) == 0
}

test_everyone_without_acl_ignores_disabled if {
	count(everyone_without_acl_findings({})) == 0
}
