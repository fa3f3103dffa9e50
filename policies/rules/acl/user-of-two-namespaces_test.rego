package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

test_user_of_two_namespaces_reports_name_collision if {
	some finding in acl.findings with input as object.union(clean.acl, {"origin": "koperator", "other_user": "kafka/checkout", "principal": "User:CN=checkout"})
	contains(finding.message, "this user and KafkaUser kafka/checkout both authenticate as")
}

test_user_of_two_namespaces_ignores_unique_name if count(acl.findings) == 0 with input as object.union(clean.acl, {"origin": "koperator"})
