package sluice.acl

# METADATA
# title: Strimzi removes the Entity Operator because of watchedNamespace
# description: |
#   The Topic or User Operator is configured to watch a namespace other than its cluster's.
#   Strimzi 1.0.1 and later reject this by default and delete the Entity Operator, so topics
#   and users are no longer reconciled.
# custom:
#   rule: acl/watched-namespace
#   severity: warning
#   subjects: [strimzi-entity-operator]
#   modes: [sidecar, ambient, none]
#   about: [watched_namespace]
#   since: "0.1"
#   symptom: |
#     Entity Operator deployment deleted because Topic Operator and/or User Operator are configured with watchedNamespace set to a different namespace but the feature is disabled.
#   signs:
#     - 'Entity Operator deployment deleted because Topic Operator and/or User Operator are configured with watchedNamespace'
#   cause: |
#     Strimzi disabled the feature by default in the release that fixes CVE-2026-55225 and
#     CVE-2026-55226. This rule cannot see how the Cluster Operator is configured. If the
#     feature is enabled there, waive the finding.
#   fix: |
#     Set STRIMZI_ENTITY_OPERATOR_WATCHED_NAMESPACE_ENABLED=true in the Cluster Operator's
#     Deployment before upgrading to 1.0.1 or later. Alternatively, remove watchedNamespace and
#     declare users and topics in the namespace of the Kafka resource.
#   versions: Strimzi 1.0.1 and later.
#   source: https://github.com/strimzi/strimzi-kafka-operator/blob/main/CHANGELOG.md
findings contains {
	"rule": "acl/watched-namespace",
	"fact": "watches_elsewhere",
	"message": sprintf("Strimzi 1.0.1 and later delete the Entity Operator for watching namespace %s, unless the Cluster Operator is configured to allow it", [input.watched_namespace]),
} if {
	input.watches_elsewhere == true
}
