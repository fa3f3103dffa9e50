package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

controller_connection := object.union(clean.connection, {"client_kind": "roles-controller"})

test_controller_cut_off_reports_denied_controller if {
	found := acl.findings with input as object.union(controller_connection, {"cut_off": true})
	[finding.rule | some finding in found] == ["acl/controller-cut-off"]
}

test_controller_cut_off_ignores_other_clients if {
	count(acl.findings) == 0 with input as object.union(clean.connection, {"cut_off": true})
}

test_controller_cut_off_warns_if_uncertain if {
	every unknown in ["policies", "controller"] {
		found := acl.findings with input as object.union(controller_connection, {"depends_on": unknown})
		[finding.severity | some finding in found] == ["warning"]
	}
}
