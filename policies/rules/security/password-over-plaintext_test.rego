package sluice.security_test

import data.sluice.clean
import data.sluice.security

clear(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/password-over-plaintext"
}

test_password_over_plaintext_reports_pod_outside_mesh if {
	some finding in clear({"in_mesh": "no", "password_listener_in_clear": "CLIENT"})
	contains(finding.message, "listener CLIENT")
}

test_password_over_plaintext_ignores_pod_in_mesh if {
	count(clear({"password_listener_in_clear": "CLIENT"})) == 0
	count(clear({"in_mesh": "unknown", "password_listener_in_clear": "CLIENT"})) == 0
}

test_password_over_plaintext_ignores_other_listeners if {
	count(clear({"in_mesh": "no"})) == 0
}
