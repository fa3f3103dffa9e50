package sluice.security_test

import data.sluice.clean
import data.sluice.security

token_audience_findings(value) := {finding |
	some finding in security.findings with input as object.union(clean.token_listener, {"token_audience": value})
	finding.rule == "security/token-audience"
}

test_token_audience_ignored_reports if {
	some finding in token_audience_findings("ignored")
	object.get(finding, "severity", "error") == "error"
	contains(finding.message, "for any other service")
}

test_token_audience_rejected_reports if {
	some finding in token_audience_findings("rejected")
	object.get(finding, "severity", "error") == "error"
	contains(finding.message, "rejects every")
}

test_token_audience_api_server_reports if {
	some finding in token_audience_findings("api-server")
	object.get(finding, "severity", "error") == "warning"
	contains(finding.message, "also work there")
}

test_token_audience_unknown_reports if {
	some finding in token_audience_findings("unknown")
	object.get(finding, "severity", "error") == "info"
	contains(finding.message, "is unknown")
}

test_safe_token_audience_passes if {
	count(token_audience_findings("checked")) == 0
}
