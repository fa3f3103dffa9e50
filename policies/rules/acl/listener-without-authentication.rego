package sluice.acl

# METADATA
# title: ACLs are enabled, but a listener has no authentication
# description: |
#   All clients of this listener are User:ANONYMOUS, so no KafkaUser's ACLs apply to them.
# custom:
#   rule: acl/listener-without-authentication
#   severity: warning
#   subjects: [strimzi-listener, koperator-listener]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]
#     Principal = User:ANONYMOUS is Denied operation = DESCRIBE from host = 127.0.0.6 on resource = Topic:LITERAL:orders
#   cause: |
#     The mesh authenticates the client, but the broker does not receive that identity.
#     KafkaUsers only cover clients with a certificate or a password.
#   fix: |
#     Add authentication to the listener: mesh identity, or scram-sha-512, which is enough inside
#     the mesh because the sidecars encrypt. On a running cluster, write the clients' ACLs first.
#     Or remove the listener. The finding is expected in phase plaintext of a migration.
#   versions: All versions of Strimzi and Koperator.
#   source: https://strimzi.io/docs/operators/latest/configuring.html#type-GenericKafkaListener-reference
findings contains {
	"rule": "acl/listener-without-authentication",
	"fact": "authenticates",
	"message": sprintf("ACLs are enabled, but clients of listener %s do not authenticate, so they all share the permissions of User:ANONYMOUS", [input.listener]),
} if {
	input.authenticates == false
	input.cluster_authorizes == true
	input.anonymous_super_user == false
	input.open_listener == ""
}
