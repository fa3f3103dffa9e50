package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

opted_out_in_strict_namespace_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/opted-out-in-strict-namespace"
}

test_opted_out_in_strict_namespace_reports_opted_out_pod if {
	some finding in opted_out_in_strict_namespace_findings({"opted_out": true, "in_mesh": "no"})
	startswith(finding.message, "kafka has no sidecar")
}

test_opted_out_in_strict_namespace_ignores_permissive_namespace if {
	count(opted_out_in_strict_namespace_findings({"opted_out": true, "namespace_mtls": "permissive"})) == 0
	count(opted_out_in_strict_namespace_findings({"opted_out": true, "namespace_mtls": "unknown"})) == 0
}

test_opted_out_in_strict_namespace_ignores_injected_pod if count(opted_out_in_strict_namespace_findings({})) == 0

test_opted_out_in_strict_namespace_ignores_ambient_pod if {
	count(opted_out_in_strict_namespace_findings(object.union(clean.ambient, {"opted_out": true}))) == 0
}

test_opted_out_in_strict_namespace_reports_ambient_opt_out_once if {
	found := opted_out_in_strict_namespace_findings(object.union(clean.no_mesh, {"opted_out": true, "ambient_label": "opts-out"}))
	{finding.fact | some finding in found} == {"ambient_label"}
}
