package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

ambiguous_service_account_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/ambiguous-service-account"
}

test_ambiguous_service_account_reports_two_matches if {
	some finding in ambiguous_service_account_findings({"principal": "User:team-a-billing", "ambiguous_account": "team/a-billing and team-a/billing"})
	endswith(finding.message, "team/a-billing and team-a/billing")
}

test_ambiguous_service_account_ignores_unique_name if {
	count(ambiguous_service_account_findings({})) == 0
}
