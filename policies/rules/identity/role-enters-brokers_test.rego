package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

entering(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.access, facts)
	finding.rule == "identity/role-enters-brokers"
}

test_role_enters_brokers_reports_pod_access if {
	some finding in entering({"enters_pods": true, "way": "pods/exec"})
	startswith(finding.message, "pods/exec grants access")
}

test_role_enters_brokers_ignores_other_permissions if count(entering({})) == 0

test_role_enters_brokers_ignores_namespace_without_mesh_identity if {
	count(entering({"enters_pods": true, "pods_are_trusted": "no"})) == 0
	count(entering({"enters_pods": true, "pods_are_trusted": "unknown"})) == 0
}
