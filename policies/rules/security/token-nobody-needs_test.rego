package sluice.security_test

import data.sluice.clean
import data.sluice.security

token_nobody_needs_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/token-nobody-needs"
}

test_token_nobody_needs_reports_unused_token if {
	count(token_nobody_needs_findings({"token": "asked-for"})) == 1
}

test_token_nobody_needs_ignores_possibly_used_token if {
	count(token_nobody_needs_findings({"token": "asked-for", "asks_api_server": true})) == 0
}

test_token_nobody_needs_ignores_unset_field if {
	count(token_nobody_needs_findings({})) == 0
	count(token_nobody_needs_findings({"token": "default"})) == 0
}
