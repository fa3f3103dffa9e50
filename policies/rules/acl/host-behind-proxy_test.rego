package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

host_behind_proxy_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/host-behind-proxy"
}

test_host_behind_proxy_reports_client_address if {
	some finding in host_behind_proxy_findings({"host": "10.0.0.7"})
	contains(finding.message, "an ACL for 10.0.0.7")
}

test_host_behind_proxy_reports_proxy_address if {
	count(host_behind_proxy_findings({"host": "127.0.0.6"})) == 1
}

test_host_behind_proxy_ignores_wildcard if {
	count(host_behind_proxy_findings({})) == 0
}

test_host_behind_proxy_ignores_namespace_outside_mesh if {
	count(host_behind_proxy_findings({"host": "10.0.0.7", "namespace_in_mesh": "no"})) == 0
	count(host_behind_proxy_findings({"host": "10.0.0.7", "namespace_in_mesh": "unknown"})) == 0
}
