package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

hbone_port_closed := object.union(clean.connection, {"obstacle": "hbone-port", "because": "the cause", "mend": "the fix"})

test_hbone_port_closed_warns_if_clients_are_seen if {
	some finding in mesh.findings with input as object.union(hbone_port_closed, {"clients_seen": true})
	finding.rule == "mesh/hbone-port-closed"
	finding.message == "the cause"
	finding.advice == "the fix"
	not finding.severity
}

test_hbone_port_closed_otherwise_informs if {
	some finding in mesh.findings with input as hbone_port_closed
	finding.severity == "info"
}

test_hbone_port_closed_ignores_servers_outside_the_mesh if {
	count(mesh.findings) == 0 with input as object.union(hbone_port_closed, {"in_mesh": "no", "mesh_mode": "none"})
}
