package sluice.security_test

import data.sluice.clean
import data.sluice.security

privilege_escalation_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/privilege-escalation"
}

test_privilege_escalation_reports_explicit_true if {
	count(privilege_escalation_findings({"privilege_escalation": true})) == 1
}

test_privilege_escalation_ignores_privileged_container if {
	count(privilege_escalation_findings({"privilege_escalation": true, "privileged": true})) == 0
}

test_privilege_escalation_ignores_unset_field if {
	count(privilege_escalation_findings({})) == 0
}
