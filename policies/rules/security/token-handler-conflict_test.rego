package sluice.security_test

import data.sluice.clean
import data.sluice.security

token_handler_conflict_findings(option) := {finding |
	some finding in security.findings with input as object.union(clean.oauth_listener, {"conflicting_option": option})
	finding.rule == "security/token-handler-conflict"
}

test_token_handler_conflict_names_the_option if {
	some finding in token_handler_conflict_findings("oauth.server.bearer.token")
	contains(finding.message, "oauth.client.id and oauth.server.bearer.token,")
}

test_token_handler_without_conflict_passes if {
	count(token_handler_conflict_findings("")) == 0
}
