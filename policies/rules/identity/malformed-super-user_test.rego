package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

malformed_super_user_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/malformed-super-user"
}

test_malformed_super_user_reports_bare_name if {
	some finding in malformed_super_user_findings({"super_user_malformed": "kafka"})
	contains(finding.message, "\"kafka\"")
}

test_malformed_super_user_ignores_no_authorizer if {
	count(malformed_super_user_findings({"super_user_malformed": "kafka", "authorizer": ""})) == 0
}

test_malformed_super_user_ignores_valid_entries if {
	count(malformed_super_user_findings({})) == 0
}
