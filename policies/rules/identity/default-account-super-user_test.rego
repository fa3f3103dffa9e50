package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

default_account_super_user_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/default-account-super-user"
}

test_default_account_super_user_reports_default_account if {
	some finding in default_account_super_user_findings({"super_user_default_account": "User:spiffe://cluster.local/ns/kafka/sa/default"})
	contains(finding.message, "/sa/default")
}

test_default_account_super_user_ignores_no_authorizer if {
	count(default_account_super_user_findings({"super_user_default_account": "User:kafka-default", "authorizer": ""})) == 0
}

test_default_account_super_user_ignores_dedicated_account if {
	count(default_account_super_user_findings({})) == 0
}
