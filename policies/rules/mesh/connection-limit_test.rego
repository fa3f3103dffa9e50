package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_connection_limit_reports_low_limit if {
	some finding in mesh.findings with input as object.union(clean.service, {"connection_limit": 100})
	finding.rule == "mesh/connection-limit"
}

test_connection_limit_ignores_high_limit if {
	count(mesh.findings) == 0 with input as object.union(clean.service, {"connection_limit": 20000})
}
