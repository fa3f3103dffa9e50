package sluice.security_test

import data.sluice.clean
import data.sluice.security

broken_cipher_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/broken-cipher"
}

test_broken_cipher_reports_insecure_suite if {
	some finding in broken_cipher_findings({"allows_broken_cipher": true, "broken_cipher": "TLS_RSA_WITH_NULL_SHA256"})
	contains(finding.message, "TLS_RSA_WITH_NULL_SHA256")
}

test_broken_cipher_ignores_secure_suites if {
	count(broken_cipher_findings({})) == 0
}
