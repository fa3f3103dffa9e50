package sluice.security_test

import data.sluice.clean
import data.sluice.security

token_over_plaintext_findings(value) := {finding |
	some finding in security.findings with input as object.union(clean.token_listener, {"token_encryption": value})
	finding.rule == "security/token-over-plaintext"
}

test_token_encryption_none_reports if {
	some finding in token_over_plaintext_findings("none")
	object.get(finding, "severity", "error") == "error"
	contains(finding.message, "no mesh protects")
}

test_token_encryption_optional_reports if {
	some finding in token_over_plaintext_findings("optional")
	object.get(finding, "severity", "error") == "warning"
	contains(finding.message, "not STRICT")
}

test_token_encryption_unknown_reports if {
	some finding in token_over_plaintext_findings("unknown")
	object.get(finding, "severity", "error") == "info"
	contains(finding.message, "is unknown")
}

test_safe_token_encryption_passes if {
	count(token_over_plaintext_findings("tls")) == 0
	count(token_over_plaintext_findings("mesh")) == 0
}
