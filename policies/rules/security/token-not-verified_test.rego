package sluice.security_test

import data.sluice.clean
import data.sluice.security

token_not_verified_severities(value) := [object.get(finding, "severity", "error") |
	some finding in security.findings with input as object.union(clean.oauth_listener, {"token_signature": value})
	finding.rule == "security/token-not-verified"
]

test_token_not_verified_is_an_error if {
	every value in ["unsecured", "no-keys", "client-validator", "skipped"] {
		token_not_verified_severities(value) == ["error"]
	}
}

test_token_not_verified_reports_what_is_unknown if {
	token_not_verified_severities("unknown-version") == ["warning"]
	token_not_verified_severities("unknown") == ["info"]
}

test_verified_token_passes if {
	token_not_verified_severities("verified") == []
}
