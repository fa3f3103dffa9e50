package sluice.acl

# METADATA
# title: The controller rejects Allow ACLs in a Role's annotation
# description: |
#   The API server's escalation check does not see annotations, so the controller takes only Deny
#   ACLs from kafka.sluice.dev/acls. The rule needs the setting roles.namespaces, which the chart
#   writes if rbacSync.enabled is true.
# custom:
#   rule: acl/allow-in-annotation
#   severity: error
#   subjects: [kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [operations]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Warning  AllowInAnnotation  role/checkout  Kafka cluster kafka: Role kafka/checkout: the annotation kafka.sluice.dev/acls may only deny
#   cause: |
#     sluice acl convert puts an Allow ACL there if a rule cannot express it, such as one for a
#     single host.
#   fix: |
#     Use a rule and a RoleBinding. Behind a sidecar all clients have the same host, so an ACL
#     for one host is rarely needed. Otherwise add it with sluice acl apply.
#   versions: All Kafka and Kubernetes versions.
#   source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
findings contains {
	"rule": "acl/allow-in-annotation",
	"fact": "allows",
	"message": "the controller ignores the Allow ACLs in this annotation",
} if {
	input.source == "annotation"
	input.in_kafka_namespace == "yes"
	input.allows == true
}
