package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

listener_out_of_reach_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/listener-out-of-reach"
}

test_listener_out_of_reach_reports_pod_ip if {
	some finding in listener_out_of_reach_findings({"unreached_listener": "CLIENTS", "unreached_address": "pod"})
	contains(finding.message, "listener CLIENTS of kafka is bound to the pod IP")
}

test_listener_out_of_reach_reports_localhost if {
	some finding in listener_out_of_reach_findings({"unreached_listener": "CLIENTS", "unreached_address": "loopback"})
	contains(finding.message, "bound to localhost")
}

test_listener_out_of_reach_ignores_pod_outside_mesh if {
	count(listener_out_of_reach_findings({"unreached_listener": "CLIENTS", "unreached_address": "loopback", "in_mesh": "no"})) == 0
}

test_listener_out_of_reach_ignores_reachable_listener if count(listener_out_of_reach_findings({})) == 0

test_listener_out_of_reach_names_ztunnel_in_ambient_mode if {
	some finding in listener_out_of_reach_findings(object.union(clean.ambient, {"unreached_listener": "CLIENTS", "unreached_address": "loopback"}))
	endswith(finding.message, "ztunnel forwards to the pod IP")
}
