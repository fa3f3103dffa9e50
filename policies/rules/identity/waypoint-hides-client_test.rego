package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

waypoint_hides_client_findings(base, facts) := {finding |
	some finding in identity.findings with input as object.union(base, facts)
	finding.rule == "identity/waypoint-hides-client"
}

test_waypoint_hides_client_is_error_if_certain if {
	some finding in waypoint_hides_client_findings(clean.mesh_identity, {"problem": "waypoint", "impact": "outage"})
	not finding.severity
}

test_waypoint_hides_client_is_warning_without_gateway if {
	some finding in waypoint_hides_client_findings(clean.mesh_identity, {"problem": "waypoint"})
	finding.severity == "warning"
}

test_waypoint_hides_client_ignores_other_problems if {
	count(waypoint_hides_client_findings(clean.mesh_identity, {"problem": "lost"})) == 0
}
