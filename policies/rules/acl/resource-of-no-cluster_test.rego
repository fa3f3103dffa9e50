package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

resource_of_no_cluster_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_user, facts)
	finding.rule == "acl/resource-of-no-cluster"
}

test_resource_of_no_cluster_reports_missing_label if {
	count(resource_of_no_cluster_findings({"cluster": ""})) == 1
}

test_resource_of_no_cluster_ignores_labeled_resource if {
	count(resource_of_no_cluster_findings({})) == 0
}
