package sluice.security_test

import data.sluice.clean
import data.sluice.security

certificate_for_servers_alone_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.certificate, facts)
	finding.rule == "security/certificate-for-servers-alone"
}

test_certificate_for_servers_alone_reports_server_only_usage if {
	count(certificate_for_servers_alone_findings({"lacks_client_usage": true})) == 1
}

test_certificate_for_servers_alone_ignores_both_usages if {
	count(certificate_for_servers_alone_findings({})) == 0
}
