package sluice.acl

# METADATA
# title: A KafkaUser or KafkaTopic has no strimzi.io/cluster label
# description: |
#   Strimzi's operators only reconcile resources that have the label strimzi.io/cluster. Other
#   resources are silently ignored.
# custom:
#   rule: acl/resource-of-no-cluster
#   severity: error
#   subjects: [strimzi-user, strimzi-topic]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     secret "alice" not found
#   cause: |
#     The label is missing, or was added as an annotation. The resource never gets a status, and
#     applications wait for a Secret or topic that is never created.
#   fix: Set the label strimzi.io/cluster to the name of the Kafka resource.
#   versions: All Strimzi versions.
#   source: https://strimzi.io/docs/operators/latest/configuring.html#type-KafkaUser-reference
findings contains {
	"rule": "acl/resource-of-no-cluster",
	"fact": "cluster",
	"message": "Strimzi ignores this resource: it has no strimzi.io/cluster label",
} if {
	input.cluster == ""
}
