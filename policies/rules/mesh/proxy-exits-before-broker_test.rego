package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

proxy_exits_before_broker_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/proxy-exits-before-broker"
}

test_proxy_exits_before_broker_reports_early_exit if {
	some finding in proxy_exits_before_broker_findings({"proxy_outlives_app": false, "sidecar": "classic"})
	finding.message == "istio-proxy exits 5 s after SIGTERM, but kafka may need longer to shut down cleanly"
}

test_proxy_exits_before_broker_is_info_for_unknown_sidecar if {
	some finding in proxy_exits_before_broker_findings({"proxy_outlives_app": false, "sidecar": "unknown"})
	finding.severity == "info"
}

test_proxy_exits_before_broker_is_info_for_unknown_mesh if {
	count(proxy_exits_before_broker_findings({"proxy_outlives_app": false, "in_mesh": "unknown"})) == 1
}

test_proxy_exits_before_broker_ignores_long_lived_proxy if count(proxy_exits_before_broker_findings({})) == 0

test_proxy_exits_before_broker_ignores_malformed_annotation if {
	count(proxy_exits_before_broker_findings({"proxy_outlives_app": false, "proxy_config": "malformed"})) == 0
}

test_proxy_exits_before_broker_ignores_pod_outside_mesh if {
	count(proxy_exits_before_broker_findings({"proxy_outlives_app": false, "in_mesh": "no"})) == 0
}
