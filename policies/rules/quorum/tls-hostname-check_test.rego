package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

tls_hostname_check_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/tls-hostname-check"
}

test_tls_hostname_check_reports_verification_in_mesh if {
	some finding in tls_hostname_check_findings({"quorum_checks_names": "yes"})
	contains(finding.message, "zookeeper")
}

test_tls_hostname_check_ignores_pod_outside_mesh if {
	count(tls_hostname_check_findings({"quorum_checks_names": "yes", "in_mesh": "no"})) == 0
}

test_tls_hostname_check_ignores_disabled_or_unknown_verification if {
	count(tls_hostname_check_findings({"quorum_checks_names": "no"})) == 0
	count(tls_hostname_check_findings({"quorum_checks_names": "unknown"})) == 0
}
