package sluice.acl

# METADATA
# title: A Strimzi super user has a redundant User prefix
# description: |
#   Strimzi prepends User: to each super user. An entry that already has the prefix becomes
#   User:User:alice, which matches no client.
# custom:
#   rule: acl/super-user-with-type
#   severity: error
#   subjects: [strimzi-super-user]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     [StandardAuthorizer 0] set super.users=User:User:CN=alice, default result=DENIED
#     Principal = User:CN=alice is Denied operation = CREATE from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster
#   signs:
#     - 'set super.users=...User:User:'
#   cause: |
#     spec.kafka.authorization.superUsers takes names without the principal type: CN=alice for a
#     TLS user, alice for a SCRAM user. Kafka's own super.users requires the type.
#   fix: |
#     Remove the User: prefix.
#   versions: All Strimzi versions.
#   source: https://strimzi.io/docs/operators/latest/configuring.html#type-KafkaAuthorizationSimple-reference
findings contains {
	"rule": "acl/super-user-with-type",
	"fact": "super_user",
	"message": sprintf("Strimzi turns this entry into User:%s, which matches no client; remove the User: prefix", [input.super_user]),
} if {
	input.super_user_has_type == true
}
