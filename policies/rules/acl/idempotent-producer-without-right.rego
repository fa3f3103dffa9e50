package sluice.acl

# METADATA
# title: Brokers before 2.8 deny this producer
# description: |
#   Producers are idempotent by default since Kafka 3.0. Brokers before 2.8 require
#   IdempotentWrite on the cluster for idempotent writes.
# custom:
#   rule: acl/idempotent-producer-without-right
#   severity: error
#   subjects: [strimzi-user, koperator-user]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     org.apache.kafka.common.errors.ClusterAuthorizationException: Cluster authorization failed.
#     Principal = User:alice is Denied operation = IDEMPOTENT_WRITE from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster
#   signs:
#     - 'ClusterAuthorizationException: Cluster authorization failed'
#     - 'Principal = ... is Denied operation = IDEMPOTENT_WRITE'
#   cause: |
#     Since 2.8, brokers accept Write on any topic instead (KIP-679), but this cluster resource
#     specifies an older version. Koperator never grants IdempotentWrite to its users.
#   fix: |
#     Upgrade the brokers, or set enable.idempotence=false in the producer. With Strimzi, you
#     can also add an ACL with resource type cluster and operation IdempotentWrite.
#   versions: Brokers before 2.8.
#   source: https://cwiki.apache.org/confluence/display/KAFKA/KIP-679%3A+Producer+will+enable+the+strongest+delivery+guarantee+by+default
findings contains {
	"rule": "acl/idempotent-producer-without-right",
	"fact": "writes_without_idempotence",
	"message": sprintf("Kafka %s denies this user's producers of version 3.0 and later: the user has no IdempotentWrite on the cluster", [input.broker_version]),
} if {
	input.writes_without_idempotence == true
	input.idempotence_needs_right == true
	input.cluster_authorizes != "no"
}
