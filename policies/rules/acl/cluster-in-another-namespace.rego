package sluice.acl

# METADATA
# title: A KafkaUser or KafkaTopic is not in its cluster's namespace
# description: |
#   The resource refers to a cluster in another namespace. The operator does not look across
#   namespaces here, so the user or topic is never created.
# custom:
#   rule: acl/cluster-in-another-namespace
#   severity: warning
#   subjects: [strimzi-user, strimzi-topic, koperator-user, koperator-topic]
#   modes: [sidecar, ambient, none]
#   about: [cluster]
#   symptom: |
#     secret "checkout" not found
#     failed to lookup referenced cluster
#     kafkaCluster 'events' in the namespace '' does not exist
#   signs:
#     - 'failed to lookup referenced cluster'
#     - 'kafkaCluster ... in the namespace ... does not exist'
#   cause: |
#     Teams often declare users and topics next to their applications. Strimzi's operators only
#     watch the namespace of the Kafka resource, or its watchedNamespace. Strimzi 1.0.1 and
#     later reject watchedNamespace unless the Cluster Operator has
#     STRIMZI_ENTITY_OPERATOR_WATCHED_NAMESPACE_ENABLED=true. Koperator looks for the cluster in
#     the resource's own namespace unless spec.clusterRef.namespace is set. The rule only
#     compares the given manifests, and only those that set a namespace.
#   fix: |
#     With Strimzi, move the resource to the namespace of the Kafka resource and copy the
#     credentials Secret to the application's namespace. With Koperator, set
#     spec.clusterRef.namespace.
#   versions: All Strimzi and Koperator versions.
#   source: https://github.com/strimzi/strimzi-kafka-operator/issues/4101
findings contains {
	"rule": "acl/cluster-in-another-namespace",
	"fact": "cluster_out_of_reach",
	"message": sprintf("this resource has no effect: cluster %s is in another namespace, %s", [input.cluster, input.cluster_namespace]),
} if {
	input.cluster_out_of_reach == true
}
