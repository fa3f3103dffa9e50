package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_listener_takes_no_host_reports_unsupported_host if {
	some finding in mesh.findings with input as object.union(clean.strimzi_listener, {"host_refused": true})
	finding.rule == "mesh/listener-takes-no-host"
}
