package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_operator_cut_off_reports_operator_outside_mesh if {
	some finding in mesh.findings with input as object.union(clean.operator, {"cut_off": true, "because": "no istio-proxy", "mend": "restart it"})
	finding.rule == "mesh/operator-cut-off"
	finding.advice == "restart it"
}

test_operator_cut_off_ignores_operator_in_mesh if {
	count(mesh.findings) == 0 with input as object.union(clean.operator, {"strict_cluster": "streams/events"})
}

test_operator_cut_off_reports_denied_operator if {
	found := mesh.findings with input as object.union(clean.connection, {"client_kind": "operator", "cut_off": true})
	{finding.rule | some finding in found} == {"mesh/operator-cut-off"}
}

test_operator_cut_off_warns_when_another_policy_may_allow if {
	found := mesh.findings with input as object.union(clean.connection, {"client_kind": "operator", "depends_on": "policies"})
	[finding.severity | some finding in found] == ["warning"]
}

test_operator_cut_off_is_info_for_unknown_operator if {
	found := mesh.findings with input as object.union(clean.connection, {"client_kind": "operator", "depends_on": "operator"})
	[finding.severity | some finding in found] == ["info"]
}
