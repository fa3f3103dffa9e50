package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_exposed_without_gateway_reports_missing_routes if {
	some finding in mesh.findings with input as object.union(clean.broker, {"lacks_way_outside": true})
	finding.rule == "mesh/exposed-without-gateway"
}
