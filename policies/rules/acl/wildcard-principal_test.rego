package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

everybody(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/wildcard-principal"
}

test_wildcard_principal_reports_allow if {
	some finding in everybody({"principal": "User:*", "principal_kind": "everyone"})
	contains(finding.message, "topic orders")
}

test_wildcard_principal_ignores_deny if {
	count(everybody({"principal_kind": "everyone", "permission": "deny"})) == 0
}

test_wildcard_principal_ignores_named_principal if {
	count(everybody({})) == 0
	count(everybody({"principal_kind": "unknown"})) == 0
}
