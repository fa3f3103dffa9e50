package sluice.acl

# METADATA
# title: A Role uses what only counts in Kafka's namespace
# description: |
#   The verb grant, the ACL annotation, and all resources other than topics, groups and
#   transactionalids are ignored outside the brokers' namespace. The rule needs the setting
#   roles.namespaces, which the chart writes if rbacSync.enabled is true.
# custom:
#   rule: acl/role-outside-kafka-namespace
#   severity: error
#   subjects: [kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [reserved]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Warning  NotDelegated  rolebinding/checkout  Kafka cluster kafka: Role shop/checkout: only Kafka's namespace, kafka, may grant the cluster
#   cause: |
#     A team may only grant the names that are delegated to its namespace.
#   fix: |
#     Ask Kafka's administrators to put this in a Role in the brokers' namespace.
#   versions: All Kafka and Kubernetes versions.
#   source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
findings contains {
	"rule": "acl/role-outside-kafka-namespace",
	"fact": "reserved",
	"message": sprintf("%s only counts in Kafka's namespace", [input.reserved]),
} if {
	input.in_kafka_namespace == "no"
	input.reserved != ""
}
