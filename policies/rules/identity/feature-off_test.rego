package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

feature_off_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.plugin_feature, facts)
	finding.rule == "identity/feature-off"
}

test_feature_off_reports if {
	some finding in feature_off_findings({"state": "off", "feature_detail": "why"})
	finding.message == "why"
	not finding.severity
}

test_feature_off_is_error_if_invalid if {
	some finding in feature_off_findings({"state": "invalid"})
	finding.severity == "error"
}

test_feature_off_is_info_if_unknown if {
	some finding in feature_off_findings({"state": "unknown"})
	finding.severity == "info"
}

test_feature_off_reports_missing_accounts if {
	some finding in feature_off_findings({"missing_accounts": "a/b"})
	contains(finding.message, "a/b")
}

test_feature_off_ignores_others if {
	count(feature_off_findings({})) == 0
}
