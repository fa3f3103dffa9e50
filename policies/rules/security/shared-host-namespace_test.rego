package sluice.security_test

import data.sluice.clean
import data.sluice.security

shared_host_namespace_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/shared-host-namespace"
}

test_shared_host_namespace_reports_host_pid if {
	some finding in shared_host_namespace_findings({"host_namespace": "hostPID"})
	contains(finding.message, "processes")
}

test_shared_host_namespace_reports_host_ipc if {
	some finding in shared_host_namespace_findings({"host_namespace": "hostIPC"})
	contains(finding.message, "memory")
}

test_shared_host_namespace_ignores_neither if {
	count(shared_host_namespace_findings({})) == 0
}
