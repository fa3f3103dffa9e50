package sluice.security_test

import data.sluice.clean
import data.sluice.security

privileged_container_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/privileged-container"
}

test_privileged_container_reports_privileged if {
	count(privileged_container_findings({"privileged": true})) == 1
}

test_privileged_container_ignores_other_containers if {
	count(privileged_container_findings({})) == 0
}
