package sluice.security_test

import data.sluice.clean
import data.sluice.security

remote_jmx_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/remote-jmx"
}

test_remote_jmx_reports_open_port if {
	count(remote_jmx_findings({"jmx": "open"})) == 1
}

test_remote_jmx_ignores_localhost_or_authenticated if {
	count(remote_jmx_findings({"jmx": "local"})) == 0
	count(remote_jmx_findings({"jmx": "authenticated"})) == 0
}

test_remote_jmx_ignores_unknown_options if {
	count(remote_jmx_findings({"jmx": "unknown"})) == 0
}

test_remote_jmx_ignores_no_port if {
	count(remote_jmx_findings({})) == 0
}
