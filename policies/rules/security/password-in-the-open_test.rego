package sluice.security_test

import data.sluice.clean
import data.sluice.security

password_in_the_open_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.credential, facts)
	finding.rule == "security/password-in-the-open"
}

test_password_in_the_open_reports_password if {
	some finding in password_in_the_open_findings({})
	not finding.severity
	contains(finding.message, "KAFKA_SSL_KEYSTORE_PASSWORD of kafka")
}

test_password_in_the_open_is_error_for_private_key if {
	some finding in password_in_the_open_findings({"form": "key", "name": "ssl.keystore.key"})
	finding.severity == "error"
}

test_password_in_the_open_ignores_jaas_config if {
	count(password_in_the_open_findings({"form": "jaas"})) == 0
}
