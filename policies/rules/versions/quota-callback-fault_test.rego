package sluice.versions_test

import data.sluice.clean
import data.sluice.versions

quota_callback_fault_findings(facts) := {finding |
	some finding in versions.findings with input as object.union(clean.broker, facts)
	finding.rule == "versions/quota-callback-fault"
}

test_a_callback_on_an_affected_version_is_found if {
	some finding in quota_callback_fault_findings({"quota_callback_faults": "yes"})
	contains(finding.message, "KAFKA-20746")
}

test_a_fixed_version_is_fine if {
	count(quota_callback_fault_findings({})) == 0
}

test_an_unknown_callback_is_not_assumed_to_fault if {
	count(quota_callback_fault_findings({"quota_callback_faults": "unknown"})) == 0
}
