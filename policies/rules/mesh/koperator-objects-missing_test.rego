package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_koperator_cluster_without_a_peer_authentication if {
	lacking := {"subject": "koperator-companion", "companion_kind": "PeerAuthentication", "companion": "events-kafka", "lacks_companion": true}
	found := mesh.findings with input as object.union(clean.strimzi_companion, lacking)
	{finding.message | some finding in found} == {"PeerAuthentication events-kafka is missing, and Koperator does not create it"}
}
