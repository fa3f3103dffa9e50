package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

test_cluster_in_another_namespace_reports_other_namespace if {
	some finding in acl.findings with input as object.union(clean.strimzi_user, {"cluster_out_of_reach": true, "cluster_namespace": "streams"})
	finding.rule == "acl/cluster-in-another-namespace"
	contains(finding.message, "cluster events is in another namespace, streams")
}

test_cluster_in_another_namespace_ignores_same_namespace if count(acl.findings) == 0 with input as clean.koperator_user
