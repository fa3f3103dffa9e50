package sluice.security_test

import data.sluice.clean
import data.sluice.security

password_over_plaintext_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/password-over-plaintext"
}

test_password_over_plaintext_reports_pod_outside_mesh if {
	some finding in password_over_plaintext_findings({"in_mesh": "no", "password_listener_in_clear": "CLIENT"})
	contains(finding.message, "listener CLIENT")
}

test_password_over_plaintext_ignores_pod_in_mesh if {
	count(password_over_plaintext_findings({"password_listener_in_clear": "CLIENT"})) == 0
	count(password_over_plaintext_findings({"in_mesh": "unknown", "password_listener_in_clear": "CLIENT"})) == 0
}

test_password_over_plaintext_ignores_other_listeners if {
	count(password_over_plaintext_findings({"in_mesh": "no"})) == 0
}
