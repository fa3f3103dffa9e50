package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

waypoint_principal_findings(base, facts) := {finding |
	some finding in acl.findings with input as object.union(base, facts)
	finding.rule == "acl/waypoint-principal"
}

test_waypoint_principal_reports_each_kind_of_grant if {
	every base in [clean.acl, clean.access, clean.broker, object.union(clean.broker, {"subject": "controller"}), clean.strimzi_super_user] {
		some finding in waypoint_principal_findings(base, {"waypoint": "events/passage"})
		contains(finding.message, "waypoint events/passage")
	}
}

test_waypoint_principal_ignores_other_principals if {
	count(waypoint_principal_findings(clean.acl, {})) == 0
}
