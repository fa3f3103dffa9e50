package sluice.security

# METADATA
# title: Strimzi's token handler has both a client ID and a bearer token
# description: |
#   The broker exits at startup. In a running cluster, the first node that restarts stays down.
# custom:
#   rule: security/token-handler-conflict
#   severity: error
#   subjects: [oauth-listener]
#   modes: [sidecar, ambient, none]
#   about: [conflicting_option]
#   since: "0.4"
#   proves: outage
#   symptom: |
#     java.lang.IllegalArgumentException: Can't use both clientId and bearerToken
#   signs:
#     - 'use both clientId and bearerToken'
#   cause: |
#     The handler authenticates to the issuer with either oauth.client.id or a bearer token.
#     oauth.check.audience needs oauth.client.id, so it cannot be used with a bearer token.
#   fix: |
#     Remove oauth.client.id. If oauth.check.audience is set, replace it with
#     oauth.custom.claim.check="@.aud anyof ['AUDIENCE']", where AUDIENCE is the former client ID.
#     For the authentication type oauth, the fields are clientId, checkAudience and customClaimCheck.
#   versions: Strimzi's OAuth library 0.15 and later.
#   source: https://github.com/strimzi/strimzi-kafka-oauth
findings contains {
	"rule": "security/token-handler-conflict",
	"fact": "conflicting_option",
	"message": sprintf("listener %s sets both oauth.client.id and %s, so the broker does not start", [input.listener, input.conflicting_option]),
} if {
	input.subject == "oauth-listener"
	input.conflicting_option != ""
}
