package sluice.acl

# METADATA
# title: A producer has no Write permission on its transactional ID
# description: |
#   The user has an ACL on a transactional ID, but it does not include Write, which every
#   transaction requires.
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
}
