package sluice.security_test

import data.sluice.clean
import data.sluice.security

jaas_password_in_the_open_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.credential, facts)
	finding.rule == "security/jaas-password-in-the-open"
}

test_jaas_password_in_the_open_reports_variable if {
	some finding in jaas_password_in_the_open_findings({"form": "jaas", "name": "CONNECT_SASL_JAAS_CONFIG"})
	startswith(finding.message, "CONNECT_SASL_JAAS_CONFIG")
}

test_jaas_password_in_the_open_reports_script if {
	some finding in jaas_password_in_the_open_findings({"form": "jaas", "name": ""})
	startswith(finding.message, "a script of kafka")
}

test_jaas_password_in_the_open_ignores_other_passwords if {
	count(jaas_password_in_the_open_findings({})) == 0
}
