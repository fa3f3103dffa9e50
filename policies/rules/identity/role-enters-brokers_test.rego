package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

role_enters_brokers_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.access, facts)
	finding.rule == "identity/role-enters-brokers"
}

test_role_enters_brokers_reports_pod_access if {
	some finding in role_enters_brokers_findings({"enters_pods": true, "way": "pods/exec"})
	startswith(finding.message, "pods/exec grants access")
}

test_role_enters_brokers_ignores_other_permissions if count(role_enters_brokers_findings({})) == 0

test_role_enters_brokers_ignores_namespace_without_mesh_identity if {
	count(role_enters_brokers_findings({"enters_pods": true, "pods_are_trusted": "no"})) == 0
	count(role_enters_brokers_findings({"enters_pods": true, "pods_are_trusted": "unknown"})) == 0
}
