package sluice.acl

# METADATA
# title: A Role grants administrative access or changes to all topics
# description: |
#   Alter on the cluster allows creating ACLs, and ClusterAction allows replicating every topic.
#   A rule without resourceNames covers all topics, including those of other teams.
# custom:
#   rule: acl/broad-role
#   severity: warning
#   subjects: [kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [administration]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     Normal  Applied  rolebinding/checkout  Kafka cluster kafka: Kafka has its ACL: User:spiffe://cluster.local/ns/shop/sa/checkout may Write all topics
#   cause: |
#     The rule lacks resourceNames, or has * among its resources or verbs.
#   fix: |
#     List the topics or their prefix, such as shop.*, and only the verbs that the client needs.
#     Waive the finding for administrators.
#   versions: All Kafka and Kubernetes versions.
#   source: https://kafka.apache.org/documentation/#security_authz_primitives
findings contains {
	"rule": "acl/broad-role",
	"fact": "administration",
	"message": sprintf("%s on the cluster makes every subject of this Role a Kafka administrator", [input.administration]),
} if {
	input.in_cluster_role == false
	input.administration != ""
}

findings contains {
	"rule": "acl/broad-role",
	"fact": "changes_all",
	"message": sprintf("this allows %s on all topics", [input.changes_all]),
} if {
	input.in_cluster_role == false
	input.administration == ""
	input.changes_all != ""
}
