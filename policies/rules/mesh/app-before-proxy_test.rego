package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

app_before_proxy_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/app-before-proxy"
}

test_app_before_proxy_reports_missing_hold if {
	some finding in app_before_proxy_findings({"hold": false, "sidecar": "classic"})
	finding.fact == "hold"
	finding.message == "kafka may start before istio-proxy is ready and have no network"
}

test_app_before_proxy_is_info_for_unknown_sidecar if {
	some finding in app_before_proxy_findings({"hold": false, "sidecar": "unknown"})
	finding.severity == "info"
	endswith(finding.message, "unless the mesh uses native sidecars")
}

test_app_before_proxy_reports_unknown_namespace if {
	count(app_before_proxy_findings({"hold": false, "in_mesh": "unknown"})) == 1
}

test_app_before_proxy_reports_malformed_annotation_once if {
	found := app_before_proxy_findings({"hold": false, "proxy_config": "malformed", "proxy_config_error": "line 1"})
	count(found) == 1
	some finding in found
	finding.fact == "proxy_config"
	endswith(finding.message, ": line 1")
}

test_app_before_proxy_ignores_hold if count(app_before_proxy_findings({})) == 0

test_app_before_proxy_ignores_malformed_annotation_after_injection if {
	count(app_before_proxy_findings({"proxy_config": "malformed"})) == 0
}

test_app_before_proxy_ignores_pod_outside_mesh if {
	count(app_before_proxy_findings({"hold": false, "in_mesh": "no"})) == 0
	count(app_before_proxy_findings({"hold": false, "in_mesh": "no", "proxy_config": "malformed"})) == 0
}
