package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_gateway_to_inside_names_reports_internal_hostnames if {
	some finding in mesh.findings with input as object.union(clean.connection, {"told_inside": true, "because": "kafka advertises kafka-0.kafka"})
	finding.rule == "mesh/gateway-to-inside-names"
	finding.message == "kafka advertises kafka-0.kafka"
}
