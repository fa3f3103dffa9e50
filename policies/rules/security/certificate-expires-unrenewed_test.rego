package sluice.security_test

import data.sluice.clean
import data.sluice.security

expiring(facts) := {finding |
	some finding in security.findings with input as object.union(clean.certificate, facts)
	finding.rule == "security/certificate-expires-unrenewed"
}

test_certificate_expires_unrenewed_reports_no_reload if {
	some finding in expiring({"renewal_arrives": "no"})
	contains(finding.message, "certificate kafka-tls")
}

test_certificate_expires_unrenewed_ignores_reload if {
	count(expiring({})) == 0
}

test_certificate_expires_unrenewed_ignores_operator_managed_pods if {
	count(expiring({"renewal_arrives": "unknown"})) == 0
}
