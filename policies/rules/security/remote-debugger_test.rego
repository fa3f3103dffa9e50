package sluice.security_test

import data.sluice.clean
import data.sluice.security

remote_debugger_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/remote-debugger"
}

test_remote_debugger_reports_open_port if {
	some finding in remote_debugger_findings({"debugger_open": true, "debugger": "*:5005"})
	contains(finding.message, "at *:5005")
}

test_remote_debugger_ignores_no_debugger if {
	count(remote_debugger_findings({})) == 0
}
