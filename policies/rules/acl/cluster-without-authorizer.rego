package sluice.acl

# METADATA
# title: ACLs are declared for a cluster without an authorizer
# description: |
#   The user has ACLs, but its cluster has no authorizer. Strimzi rejects the user and creates
#   no credentials. Koperator reports the user as created, but the brokers reject the ACLs and
#   allow every request.
# custom:
#   rule: acl/cluster-without-authorizer
#   severity: error
#   subjects: [strimzi-user, koperator-user, supertubes-acl]
#   modes: [sidecar, ambient, none]
#   about: [cluster]
#   symptom: |
#     InvalidResourceException: Simple authorization ACL rules are configured but not supported in the Kafka cluster configuration.
#   signs:
#     - 'Simple authorization ACL rules are configured but not supported in the Kafka cluster configuration'
#   cause: |
#     Authorization is not enabled in the cluster resource. The setting is
#     spec.kafka.authorization in a Strimzi Kafka, and authorizer.class.name in
#     spec.readOnlyConfig of a Koperator KafkaCluster.
#   fix: |
#     Set spec.kafka.authorization.type: simple or authorizer.class.name, along with the super
#     users that the cluster needs. Clients without ACLs are then denied. Alternatively, remove
#     the ACLs from the users.
#   versions: All Strimzi and Koperator versions.
#   source: https://strimzi.io/docs/operators/latest/configuring.html#type-KafkaUser-reference
findings contains {
	"rule": "acl/cluster-without-authorizer",
	"fact": "has_acls",
	"message": sprintf("Strimzi rejects this user: it has ACLs, but Kafka resource %s does not enable authorization", [input.cluster]),
} if {
	input.subject == "strimzi-user"
	input.cluster_authorizes == "no"
	input.has_acls == true
}

findings contains {
	"rule": "acl/cluster-without-authorizer",
	"fact": "has_acls",
	"message": sprintf("these ACLs have no effect: KafkaCluster %s has no authorizer.class.name and allows every request", [input.cluster]),
} if {
	input.cluster_authorizes == "no"
	input.has_acls == true
	input.subject != "strimzi-user"
}
