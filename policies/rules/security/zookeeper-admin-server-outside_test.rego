package sluice.security_test

import data.sluice.clean
import data.sluice.security

zookeeper_admin_server_outside_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "security/zookeeper-admin-server-outside"
}

test_zookeeper_admin_server_outside_reports_exposed_port if {
	some finding in zookeeper_admin_server_outside_findings({"admin_server_way": "hostPort 8080"})
	endswith(finding.message, "through hostPort 8080")
}

test_zookeeper_admin_server_outside_ignores_internal_port if {
	count(zookeeper_admin_server_outside_findings({})) == 0
}
