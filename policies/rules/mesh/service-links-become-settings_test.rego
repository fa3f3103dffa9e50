package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

service_links_become_settings_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/service-links-become-settings"
}

test_service_links_become_settings_reports_variable if {
	some finding in service_links_become_settings_findings({"service_links": true})
	not finding.severity
	contains(finding.message, "Service kafka makes Kubernetes set KAFKA_PORT")
}

test_service_links_become_settings_is_error_when_startup_fails if {
	some finding in service_links_become_settings_findings({"service_links": true, "service_links_harm": "stop-start"})
	finding.severity == "error"
}

test_service_links_become_settings_ignores_unaffected_image if {
	count(service_links_become_settings_findings({"service_links": true, "service_links_harm": "ignored"})) == 0
}

test_service_links_become_settings_ignores_disabled_links if {
	count(service_links_become_settings_findings({})) == 0
	count(service_links_become_settings_findings({"service_links_harm": "stop-start"})) == 0
}

test_service_links_become_settings_applies_outside_mesh if {
	count(service_links_become_settings_findings({"service_links": true, "in_mesh": "no"})) == 1
}

test_service_links_become_settings_is_info_for_unknown_service if {
	every harm in {"become-settings", "stop-start"} {
		some finding in service_links_become_settings_findings({"service_links": true, "link_service_seen": "unknown", "service_links_harm": harm})
		finding.severity == "info"
		contains(finding.message, "if this namespace has a Service named kafka")
	}
}

test_service_links_become_settings_ignores_headless_service if {
	count(service_links_become_settings_findings({"service_links": true, "link_service_seen": "no"})) == 0
	count(service_links_become_settings_findings({"service_links": true, "link_service_seen": "no", "service_links_harm": "stop-start"})) == 0
}

test_service_links_reports_a_pod_that_needs_the_webhook if {
	patched := {"service_links": false, "service_links_patched": true, "service_links_harm": "stop-start", "link_service_seen": "yes"}
	some finding in mesh.findings with input as object.union(clean.broker, patched)
	finding.severity == "info"
	contains(finding.message, "without Sluice's webhook")
}
