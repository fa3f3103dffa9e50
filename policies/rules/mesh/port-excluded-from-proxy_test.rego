package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

port_excluded_from_proxy_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "mesh/port-excluded-from-proxy"
}

test_port_excluded_from_proxy_reports_inbound_port if {
	some finding in port_excluded_from_proxy_findings({"excluded_port": 2888, "excluded_way": "inbound"})
	contains(finding.message, "port 2888 bypasses istio-proxy and has no TLS of its own")
}

test_port_excluded_from_proxy_reports_outbound_port if {
	some finding in port_excluded_from_proxy_findings({"excluded_port": 3888, "excluded_way": "outbound"})
	contains(finding.message, "outbound connections to port 3888 bypass istio-proxy")
}

test_port_excluded_from_proxy_reports_tls_without_client_auth if {
	some finding in port_excluded_from_proxy_findings({"excluded_port": 2181, "excluded_way": "inbound", "excluded_tls": true})
	contains(finding.message, "does not authenticate clients")
}

test_port_excluded_from_proxy_ignores_proxied_ports if count(port_excluded_from_proxy_findings({})) == 0

test_port_excluded_from_proxy_ignores_pod_outside_mesh if {
	count(port_excluded_from_proxy_findings({"excluded_way": "inbound", "in_mesh": "no"})) == 0
	count(port_excluded_from_proxy_findings({"excluded_way": "outbound", "in_mesh": "no"})) == 0
}
