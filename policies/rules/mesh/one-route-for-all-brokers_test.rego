package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_one_route_for_all_brokers_reports_shared_route if {
	some finding in mesh.findings with input as object.union(clean.connection, {"one_route": true, "because": "all hostnames route to one Service"})
	finding.rule == "mesh/one-route-for-all-brokers"
	finding.message == "all hostnames route to one Service"
}
