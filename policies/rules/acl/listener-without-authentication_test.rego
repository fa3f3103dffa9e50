package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

listener_without_authentication_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_listener, facts)
	finding.rule == "acl/listener-without-authentication"
}

test_listener_without_authentication_reports_unauthenticated_listener if {
	some finding in listener_without_authentication_findings({"authenticates": false})
	contains(finding.message, "listener plain")
}

test_listener_without_authentication_ignores_cluster_without_authorizer if {
	count(listener_without_authentication_findings({"authenticates": false, "cluster_authorizes": false})) == 0
}

test_listener_without_authentication_ignores_anonymous_super_user if {
	count(listener_without_authentication_findings({"authenticates": false, "anonymous_super_user": true})) == 0
}

test_listener_without_authentication_ignores_external_listener if {
	count(listener_without_authentication_findings({"authenticates": false, "open_listener": "plain"})) == 0
}

test_listener_without_authentication_ignores_authenticated_listener if {
	count(listener_without_authentication_findings({})) == 0
}
