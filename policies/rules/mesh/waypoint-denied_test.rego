package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

waypoint_denied := object.union(clean.connection, {"obstacle": "waypoint", "because": "the cause", "mend": "the fix"})

test_waypoint_denied_warns_if_clients_are_seen if {
	some finding in mesh.findings with input as object.union(waypoint_denied, {"clients_seen": true})
	finding.rule == "mesh/waypoint-denied"
	finding.message == "the cause"
	finding.advice == "the fix"
	not finding.severity
}

test_waypoint_denied_otherwise_informs if {
	some finding in mesh.findings with input as waypoint_denied
	finding.severity == "info"
}

test_waypoint_denied_ignores_servers_outside_the_mesh if {
	count(mesh.findings) == 0 with input as object.union(waypoint_denied, {"in_mesh": "no", "mesh_mode": "none"})
}
