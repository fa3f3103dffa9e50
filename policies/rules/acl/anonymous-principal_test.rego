package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

anonymous_principal_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/anonymous-principal"
}

test_anonymous_principal_reports_allow if {
	count(anonymous_principal_findings({"principal": "User:ANONYMOUS", "principal_kind": "anonymous"})) == 1
}

test_anonymous_principal_ignores_deny if {
	count(anonymous_principal_findings({"principal_kind": "anonymous", "permission": "deny"})) == 0
}

test_anonymous_principal_ignores_named_principal if {
	count(anonymous_principal_findings({})) == 0
}
