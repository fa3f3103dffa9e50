package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

literal_trust_domain := object.union(clean.connection, {"obstacle": "literal-domain", "in_mesh": "no", "mesh_mode": "ambient", "because": "the cause", "mend": "the fix"})

test_literal_trust_domain_reports_the_obstacle if {
	some finding in mesh.findings with input as literal_trust_domain
	finding.rule == "mesh/literal-trust-domain"
	finding.message == "the cause"
	finding.advice == "the fix"
}

test_literal_trust_domain_ignores_sidecars if {
	count(mesh.findings) == 0 with input as object.union(literal_trust_domain, {"in_mesh": "yes", "mesh_mode": "sidecar"})
}
