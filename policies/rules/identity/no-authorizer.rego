package sluice.identity

# METADATA
# title: Kafka has no authorizer and allows every request
# description: |
#   authorizer.class.name is unset by default. Without it, any client that reaches a listener
#   has full access, ACLs cannot be created, and super.users has no effect.
# custom:
#   rule: identity/no-authorizer
#   severity: warning
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     org.apache.kafka.common.errors.SecurityDisabledException: No Authorizer is configured.
#   cause: |
#     Setting super.users does not enable ACLs. The config that Kafka logs at startup shows an
#     empty authorizer.class.name. The rule does not apply if allow.everyone.if.no.acl.found
#     shows that open access is intended, or if a principal builder is set, which is a usual
#     first step toward ACLs.
#   fix: |
#     To use ACLs, set authorizer.class.name on brokers and controllers:
#     org.apache.kafka.metadata.authorizer.StandardAuthorizer for KRaft, or
#     kafka.security.authorizer.AclAuthorizer for ZooKeeper. To avoid locking out clients, make
#     the brokers super users first and set allow.everyone.if.no.acl.found=true until the client
#     ACLs exist. If you do not want ACLs, remove super.users.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/no-authorizer",
	"fact": "super_users",
	"message": "super.users has no effect: without authorizer.class.name, every client has full access",
} if {
	input.authorizer == ""
	input.super_users == "known"
	input.allow_everyone == "no"
	input.principal_builder == ""
}
