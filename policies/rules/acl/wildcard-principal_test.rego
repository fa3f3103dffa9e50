package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

wildcard_principal_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/wildcard-principal"
}

test_wildcard_principal_reports_allow if {
	some finding in wildcard_principal_findings({"principal": "User:*", "principal_kind": "everyone"})
	contains(finding.message, "topic orders")
}

test_wildcard_principal_ignores_deny if {
	count(wildcard_principal_findings({"principal_kind": "everyone", "permission": "deny"})) == 0
}

test_wildcard_principal_ignores_named_principal if {
	count(wildcard_principal_findings({})) == 0
	count(wildcard_principal_findings({"principal_kind": "unknown"})) == 0
}
