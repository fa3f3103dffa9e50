package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_strimzi_cluster_without_a_destination_rule if {
	some finding in mesh.findings with input as object.union(clean.strimzi_companion, {"lacks_companion": true})
	finding.message == "DestinationRule events-kafka-brokers is missing, and Strimzi does not create it"
}
