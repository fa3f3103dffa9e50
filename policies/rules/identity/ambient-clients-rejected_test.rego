package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

ambient_clients_rejected_findings(base, facts) := {finding |
	some finding in identity.findings with input as object.union(base, facts)
	finding.rule == "identity/ambient-clients-rejected"
}

test_ambient_clients_rejected_reports_detail if {
	some finding in ambient_clients_rejected_findings(clean.mesh_identity, {"problem": "ambient-rejected", "detail": "no HBONE"})
	finding.message == "no HBONE"
}

test_ambient_clients_rejected_ignores_other_problems if {
	count(ambient_clients_rejected_findings(clean.mesh_identity, {"problem": "waypoint"})) == 0
}
