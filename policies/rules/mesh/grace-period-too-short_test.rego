package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

grace_period_too_short_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/grace-period-too-short"
}

test_grace_period_too_short_reports_short_period if {
	some finding in grace_period_too_short_findings({"grace": "short", "grace_seconds": 5})
	finding.message == "kafka is killed 5 s after SIGTERM, which may be too short for a clean shutdown"
}

test_grace_period_too_short_is_error_when_pre_stop_uses_it_all if {
	found := grace_period_too_short_findings({"grace": "spent", "grace_seconds": 30, "pre_stop_seconds": 60})
	count(found) == 1
	some finding in found
	finding.severity == "error"
	finding.fact == "pre_stop_seconds"
}

test_grace_period_too_short_ignores_long_period if count(grace_period_too_short_findings({})) == 0

test_grace_period_too_short_ignores_default_period if count(grace_period_too_short_findings({"grace": "default", "grace_seconds": 30})) == 0
