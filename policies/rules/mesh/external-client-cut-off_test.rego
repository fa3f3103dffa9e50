package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_external_client_cut_off_is_the_only_finding if {
	blocked := {"client_kind": "external", "cut_off": true, "target": "NODE-IP:30092", "because": "kafka requires Istio mTLS", "mend": "a PeerAuthentication"}
	findings := mesh.findings with input as object.union(clean.connection, blocked)
	count(findings) == 1
	some finding in findings
	finding.message == "external clients cannot use NODE-IP:30092: kafka requires Istio mTLS"
	finding.advice == "a PeerAuthentication"
}
