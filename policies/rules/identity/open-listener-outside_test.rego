package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

open_listener_outside_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/open-listener-outside"
}

test_open_listener_outside_reports_exposed_listener if {
	some finding in open_listener_outside_findings({"listener_offered": true})
	startswith(finding.message, "anyone outside the cluster")
}

test_open_listener_outside_reports_listener_blocked_by_mesh if {
	some finding in open_listener_outside_findings({"listener_offered": true, "open_listener_refuses": true})
	endswith(finding.message, "rejects clients without a mesh certificate")
}

test_open_listener_outside_ignores_internal_listener if {
	count(open_listener_outside_findings({})) == 0
}

test_open_listener_outside_reports_strimzi_listener if {
	found := {finding |
		some finding in identity.findings with input as object.union(clean.strimzi_listener, {"listener_offered": true})
		finding.rule == "identity/open-listener-outside"
	}
	count(found) == 1
}
