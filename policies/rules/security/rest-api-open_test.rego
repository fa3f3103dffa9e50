package sluice.security_test

import data.sluice.clean
import data.sluice.security

rest_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.rest_api, facts)
	finding.rule == "security/rest-api-open"
}

test_open_worker_reports if {
	some finding in rest_findings({"rest_protection": "none", "rest_reason": "no policy"})
	finding.message == "any pod can run connectors with this worker's Kafka permissions on port 8083: no policy"
}

test_open_registry_mentions_other_files if {
	some finding in rest_findings({"rest_protection": "none", "rest_resource": "subject", "rest_all_policies": false})
	contains(finding.message, "delete any subject on port 8083, unless a policy in other files")
}

test_open_bridge_and_cruise_control_report if {
	some bridge in rest_findings({"rest_protection": "none", "rest_resource": "topic"})
	contains(bridge.message, "read and write topics")
	some cruise_control in rest_findings({"rest_protection": "none", "rest_resource": "cluster"})
	contains(cruise_control.message, "move partitions")
}

test_policy_without_filter_reports if {
	some finding in rest_findings({"rest_protection": "partial"})
	contains(finding.message, "may reach other connectors")
}

test_unknown_protection_is_info if {
	some finding in rest_findings({"rest_protection": "unknown"})
	finding.severity == "info"
}

test_protected_api_passes if {
	count(rest_findings({})) == 0
	count(rest_findings({"rest_protection": "other"})) == 0
}
