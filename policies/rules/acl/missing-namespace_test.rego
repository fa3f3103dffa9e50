package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

missing_namespace_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.delegation, facts)
	finding.rule == "acl/missing-namespace"
}

test_missing_namespace_reports if {
	some finding in missing_namespace_findings({"team_exists": "no"})
	contains(finding.message, "namespace shop")
}

test_missing_namespace_ignores_others if {
	count(missing_namespace_findings({})) == 0
	count(missing_namespace_findings({"team_exists": "unknown"})) == 0
}
