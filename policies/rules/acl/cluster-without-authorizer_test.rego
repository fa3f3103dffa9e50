package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

cluster_without_authorizer_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_user, facts)
	finding.rule == "acl/cluster-without-authorizer"
}

test_cluster_without_authorizer_reports_strimzi_user if {
	some finding in cluster_without_authorizer_findings({"cluster_authorizes": "no"})
	contains(finding.message, "resource events")
}

test_cluster_without_authorizer_ignores_user_without_acls if {
	count(cluster_without_authorizer_findings({"cluster_authorizes": "no", "has_acls": false})) == 0
}

test_cluster_without_authorizer_ignores_unknown_cluster if {
	count(cluster_without_authorizer_findings({"cluster_authorizes": "unknown"})) == 0
}

test_cluster_without_authorizer_ignores_cluster_with_authorizer if {
	count(cluster_without_authorizer_findings({})) == 0
}

test_cluster_without_authorizer_reports_koperator_grants if {
	some finding in acl.findings with input as object.union(clean.koperator_user, {"cluster_authorizes": "no"})
	contains(finding.message, "KafkaCluster events")
	count(acl.findings) == 1 with input as object.union(clean.supertubes_acl, {"cluster_authorizes": "no"})
}
