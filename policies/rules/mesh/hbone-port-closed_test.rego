package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

hbone_port_closed := object.union(clean.connection, {"obstacle": "hbone-port", "in_mesh": "no", "mesh_mode": "ambient", "because": "the cause", "mend": "the fix"})

test_hbone_port_closed_reports_the_obstacle if {
	some finding in mesh.findings with input as hbone_port_closed
	finding.rule == "mesh/hbone-port-closed"
	finding.message == "the cause"
	finding.advice == "the fix"
}

test_hbone_port_closed_ignores_sidecars if {
	count(mesh.findings) == 0 with input as object.union(hbone_port_closed, {"in_mesh": "yes", "mesh_mode": "sidecar"})
}
