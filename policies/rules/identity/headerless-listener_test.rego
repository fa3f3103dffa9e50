package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

headerless_listener_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/headerless-listener"
}

test_headerless_listener_reports_missing_label if {
	some finding in headerless_listener_findings({"headerless_port": 9094, "in_mesh": "yes"})
	contains(finding.message, "sluice.dev/identity-9094")
}

test_headerless_listener_ignores_pod_outside_mesh if {
	count(headerless_listener_findings({"headerless_port": 9094, "in_mesh": "no"})) == 0
}

test_headerless_listener_ignores_labeled_pod if {
	count(headerless_listener_findings({"headerless_port": 0, "in_mesh": "yes"})) == 0
}
