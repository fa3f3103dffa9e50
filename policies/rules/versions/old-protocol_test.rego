package sluice.versions_test

import data.sluice.clean
import data.sluice.versions

test_old_protocol_reports_old_version if {
	some finding in versions.findings with input as object.union(clean.client_setting, {"support": "refused", "setting": "api.version.request=false"})
	contains(finding.message, "api.version.request=false")
}

test_old_protocol_ignores_newer_version if {
	count(versions.findings) == 0 with input as clean.client_setting
}

test_old_protocol_is_info_for_an_old_producer if {
	found := versions.findings with input as object.union(clean.client_setting, {"support": "refused", "old_producer": true})
	[finding.severity | some finding in found] == ["info"]
}
