package sluice.identity

# METADATA
# title: A super.users entry has no principal type
# description: |
#   Each entry in super.users must include the principal type, as in User:kafka. Otherwise
#   Kafka fails to start.
# custom:
#   rule: identity/malformed-super-user
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [super_user_malformed]
#   symptom: |
#     java.lang.IllegalArgumentException: expected a string in format principalType:principalName but got kafka
#   signs:
#     - 'expected a string in format principalType:principalName but got'
#   cause: |
#     The entry is a bare name, or a name contains a semicolon, which Kafka treats as the
#     separator.
#   fix: |
#     Add the User: prefix, as in User:kafka.
#   versions: All Kafka versions, with an authorizer.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/malformed-super-user",
	"fact": "super_user_malformed",
	"message": sprintf("Kafka fails to start: %q in super.users has no principal type (expected a form like User:kafka)", [input.super_user_malformed]),
} if {
	input.super_users == "known"
	input.super_user_malformed != ""
	input.authorizer != ""
}
