package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

not_listening_where_proxy_delivers_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/not-listening-where-proxy-delivers"
}

test_not_listening_where_proxy_delivers_reports_localhost_forwarding if {
	some finding in not_listening_where_proxy_delivers_findings({"quorum_listens_on_all": "no"})
	not finding.severity
	contains(finding.message, "zookeeper")
}

test_not_listening_where_proxy_delivers_warns_on_unknown_forwarding if {
	found := not_listening_where_proxy_delivers_findings({"quorum_listens_on_all": "no", "inbound_delivery": "unknown"})
	count(found) == 1
	some finding in found
	finding.severity == "warning"
}

test_not_listening_where_proxy_delivers_ignores_pod_ip_forwarding if {
	count(not_listening_where_proxy_delivers_findings({"quorum_listens_on_all": "no", "inbound_delivery": "pod-ip"})) == 0
}

test_not_listening_where_proxy_delivers_ignores_all_addresses if {
	count(not_listening_where_proxy_delivers_findings({})) == 0
	count(not_listening_where_proxy_delivers_findings({"inbound_delivery": "unknown"})) == 0
}

test_not_listening_where_proxy_delivers_ignores_unknown_binding if {
	count(not_listening_where_proxy_delivers_findings({"quorum_listens_on_all": "unknown"})) == 0
	count(not_listening_where_proxy_delivers_findings({"quorum_listens_on_all": "unknown", "inbound_delivery": "unknown"})) == 0
}

test_not_listening_where_proxy_delivers_ignores_pod_outside_mesh if {
	count(not_listening_where_proxy_delivers_findings({"quorum_listens_on_all": "no", "in_mesh": "no"})) == 0
	count(not_listening_where_proxy_delivers_findings({"quorum_listens_on_all": "no", "in_mesh": "no", "inbound_delivery": "unknown"})) == 0
}
