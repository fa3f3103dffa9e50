package sluice.security_test

import data.sluice.clean
import data.sluice.security

added_capability_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/added-capability"
}

test_added_capability_reports_capability if {
	some finding in added_capability_findings({"capability": "NET_ADMIN"})
	contains(finding.message, "NET_ADMIN")
}

test_added_capability_ignores_privileged_container if {
	count(added_capability_findings({"capability": "NET_ADMIN", "privileged": true})) == 0
}

test_added_capability_ignores_other_containers if {
	count(added_capability_findings({})) == 0
}
