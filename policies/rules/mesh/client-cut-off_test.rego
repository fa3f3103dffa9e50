package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_client_cut_off_ignores_allowed_client if {
	count(mesh.findings) == 0 with input as clean.connection
}

test_client_cut_off_reports_blocked_client if {
	some finding in mesh.findings with input as object.union(clean.connection, {"cut_off": true, "because": "kafka has no sidecar", "mend": "a DestinationRule"})
	finding.message == "kafka has no sidecar"
	finding.advice == "a DestinationRule"
}
