package sluice.security_test

import data.sluice.clean
import data.sluice.security

managed(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/remote-jmx"
}

test_remote_jmx_reports_open_port if {
	count(managed({"jmx": "open"})) == 1
}

test_remote_jmx_ignores_localhost_or_authenticated if {
	count(managed({"jmx": "local"})) == 0
	count(managed({"jmx": "authenticated"})) == 0
}

test_remote_jmx_ignores_unknown_options if {
	count(managed({"jmx": "unknown"})) == 0
}

test_remote_jmx_ignores_no_port if {
	count(managed({})) == 0
}
