package sluice.acl

# METADATA
# title: A consumer has no permission to join a group
# description: |
#   The user can read a topic but has no ACL for any consumer group. A consumer that
#   subscribes to a topic must join a group, so Kafka denies it.
# custom:
#   rule: acl/consumer-without-group
#   severity: warning
#   subjects: [strimzi-user, supertubes-acl]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     org.apache.kafka.common.errors.GroupAuthorizationException: Not authorized to access group: orders
#     Principal = User:alice is Denied operation = READ from host = 127.0.0.6 on resource = Group:LITERAL:orders
#   signs:
#     - 'GroupAuthorizationException: Not authorized to access group:'
#     - 'Principal = ... is Denied operation = READ ... on resource = Group:'
#   cause: |
#     A consumer needs Read on both the topic and its group. The group ACL is only optional for
#     consumers that assign partitions manually and never commit offsets.
#   fix: |
#     Add an ACL with resource type group, the group name and operation Read. In a KafkaACL, add
#     a selector of type group to the role.
#   versions: All Kafka versions, with an authorizer.
#   source: https://strimzi.io/docs/operators/latest/configuring.html#type-KafkaUser-reference
findings contains {
	"rule": "acl/consumer-without-group",
	"fact": "reads_without_group",
	"message": "this user can read a topic but has no permission to join a consumer group",
} if {
	input.reads_without_group == true
}
