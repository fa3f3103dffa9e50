package sluice.security_test

import data.sluice.clean
import data.sluice.security

broken_tls_version_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/broken-tls-version"
}

test_broken_tls_version_reports_insecure_version if {
	some finding in broken_tls_version_findings({"allows_broken_tls": true, "broken_tls_version": "TLSv1.1"})
	contains(finding.message, "allows TLSv1.1")
}

test_broken_tls_version_ignores_current_versions if {
	count(broken_tls_version_findings({})) == 0
}
