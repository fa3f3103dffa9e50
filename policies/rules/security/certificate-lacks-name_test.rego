package sluice.security_test

import data.sluice.clean
import data.sluice.security

certificate_lacks_name_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.certificate, facts)
	finding.rule == "security/certificate-lacks-name"
}

test_certificate_lacks_name_reports_uncovered_hostname if {
	some finding in certificate_lacks_name_findings({"lacking_name": "kafka.example.com"})
	contains(finding.message, "advertises kafka.example.com, which certificate kafka-tls")
}

test_certificate_lacks_name_ignores_complete_certificate if {
	count(certificate_lacks_name_findings({})) == 0
}
