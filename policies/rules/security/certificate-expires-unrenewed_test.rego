package sluice.security_test

import data.sluice.clean
import data.sluice.security

certificate_expires_unrenewed_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.certificate, facts)
	finding.rule == "security/certificate-expires-unrenewed"
}

test_certificate_expires_unrenewed_reports_no_reload if {
	some finding in certificate_expires_unrenewed_findings({"renewal_arrives": "no"})
	contains(finding.message, "certificate kafka-tls")
}

test_certificate_expires_unrenewed_ignores_reload if {
	count(certificate_expires_unrenewed_findings({})) == 0
}

test_certificate_expires_unrenewed_ignores_operator_managed_pods if {
	count(certificate_expires_unrenewed_findings({"renewal_arrives": "unknown"})) == 0
}
