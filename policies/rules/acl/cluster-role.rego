package sluice.acl

# METADATA
# title: A ClusterRole grants nothing in Kafka
# description: |
#   Only Roles are turned into ACLs. Otherwise everyone who is bound to an aggregated role, such
#   as admin, would have Kafka permissions.
# custom:
#   rule: acl/cluster-role
#   severity: error
#   subjects: [kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [operations]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Warning  ClusterRoleIgnored  rolebinding/checkout  Kafka cluster kafka: ClusterRole kafka-reader: ACLs must be defined in a Role, not in a ClusterRole
#   cause: |
#     The Kafka rules were written in a ClusterRole to share them between namespaces.
#   fix: |
#     Move the rules to a Role in the namespace of the RoleBinding. If the ClusterRole only lets
#     users write such Roles, aggregate it into admin or edit.
#   versions: All Kafka and Kubernetes versions.
#   source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
findings contains {
	"rule": "acl/cluster-role",
	"fact": "in_cluster_role",
	"message": "Kafka rules in a ClusterRole grant nothing; use a Role",
} if {
	input.in_cluster_role == true
}
