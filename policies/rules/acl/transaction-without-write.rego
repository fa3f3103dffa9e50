package sluice.acl

# METADATA
# title: A producer has no Write permission on its transactional ID
# description: |
#   The user can write to a topic and has an ACL on a transactional ID, but that does not include
#   Write, which every transaction requires. The severity is info for an ACL on all IDs, which a
#   console needs to list transactions.
# custom:
#   rule: acl/transaction-without-write
#   severity: error
#   subjects: [strimzi-user]
#   modes: [sidecar, ambient, none]
#   about: [transaction_without_write]
#   symptom: |
#     org.apache.kafka.common.errors.TransactionalIdAuthorizationException: Transactional Id authorization failed.
#     Principal = User:alice is Denied operation = WRITE from host = 127.0.0.6 on resource = TransactionalId:LITERAL:orders-1
#   signs:
#     - 'TransactionalIdAuthorizationException'
#     - 'Principal = ... is Denied operation = WRITE ... on resource = TransactionalId:'
#   cause: |
#     Describe only lets the producer find the transaction coordinator. InitProducerId and all
#     later requests require Write.
#   fix: Add the operation Write to the ACL on the transactionalId.
#   versions: Kafka 0.11 and later.
#   source: https://strimzi.io/docs/operators/latest/configuring.html#type-KafkaUser-reference
findings contains {
	"rule": "acl/transaction-without-write",
	"fact": "transaction_without_write",
	"message": sprintf("this user has no Write permission on transactional ID %s, which every transaction requires", [input.transaction_without_write]),
} if {
	input.has_acls == true
	input.transaction_without_write != ""
	input.transaction_without_write != "*"
}

findings contains {
	"rule": "acl/transaction-without-write",
	"fact": "transaction_without_write",
	"severity": "info",
	"message": "this user can list transactions, but has no Write permission on a transactional ID to run one",
} if {
	input.has_acls == true
	input.transaction_without_write == "*"
}
