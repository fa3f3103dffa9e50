package sluice.acl

# METADATA
# title: Part of a Role grants nothing in Kafka
# description: |
#   A Kafka rule has an unknown resource or verb, a verb that applies to none of its resources, or
#   an invalid name, or the Role's ACL annotation cannot be parsed. The controller applies the
#   valid parts of a rule. While an annotation is unreadable it adds no access at all, because a
#   Deny ACL may be missing. A subject of a RoleBinding that is no Kafka principal, such as a
#   Kubernetes group, is a warning.
# custom:
#   rule: acl/invalid-role
#   severity: error
#   subjects: [kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [invalid]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Warning  InvalidRole  rolebinding/checkout  Kafka cluster kafka: Role shop/checkout: unknown Kafka operation "produce"
#   cause: |
#     The API server accepts any word as a resource or verb.
#   fix: |
#     Use the resources topics, groups, transactionalids, clusters, delegationtokens and users,
#     and Kafka's operations as verbs, such as read, write and describe.
#   versions: All Kafka and Kubernetes versions.
#   source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
findings contains {
	"rule": "acl/invalid-role",
	"fact": "invalid",
	"message": input.invalid,
} if {
	input.in_cluster_role == false
	input.source != "binding"
	input.invalid != ""
}

findings contains {
	"rule": "acl/invalid-role",
	"fact": "invalid",
	"severity": "warning",
	"message": sprintf("this part of the RoleBinding grants nothing in Kafka: %s", [input.invalid]),
} if {
	input.source == "binding"
}
