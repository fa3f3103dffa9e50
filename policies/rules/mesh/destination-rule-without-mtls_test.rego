package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

destination_rule_without_mtls_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.service_port, facts)
	finding.rule == "mesh/destination-rule-without-mtls"
}

test_destination_rule_without_mtls_reports_strict_pods if {
	some finding in destination_rule_without_mtls_findings({"client_tls": "disable"})
	not finding.severity
	contains(finding.message, "Service kafka-headless")
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "own_tls": "yes"})) == 1
}

test_destination_rule_without_mtls_warns_on_permissive_pods if {
	found := destination_rule_without_mtls_findings({"client_tls": "disable", "mtls": "permissive"})
	count(found) == 1
	some finding in found
	finding.severity == "warning"
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "mtls": "unknown", "own_tls": "unknown"})) == 1
}

test_destination_rule_without_mtls_ignores_application_tls if {
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "mtls": "permissive", "own_tls": "yes"})) == 0
}

test_destination_rule_without_mtls_ignores_port_with_mtls_disabled if {
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "mtls": "disable"})) == 0
}

test_destination_rule_without_mtls_ignores_istio_mutual if {
	count(destination_rule_without_mtls_findings({})) == 0
	count(destination_rule_without_mtls_findings({"mtls": "permissive"})) == 0
}

test_destination_rule_without_mtls_ignores_other_services if {
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "serves": ""})) == 0
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "serves": "", "mtls": "permissive"})) == 0
}

test_destination_rule_without_mtls_ignores_pods_outside_mesh if {
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "in_mesh": "no"})) == 0
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "in_mesh": "no", "mtls": "permissive"})) == 0
}

test_destination_rule_without_mtls_advises_permissive_while_a_sidecar_is_missing if {
	found := destination_rule_without_mtls_findings({"client_tls": "disable", "some_without_sidecar": "yes"})
	count(found) == 1
	some finding in found
	contains(finding.message, "PERMISSIVE")
	not finding.fix
	count(destination_rule_without_mtls_findings({"client_tls": "disable", "mtls": "permissive", "some_without_sidecar": "yes"})) == 0
}
